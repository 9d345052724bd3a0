/// <reference types="vite/client" />
// An animated Raft election. docs/teaching/draw-your-own.md says how to run it.
import engine from "quorate/sim/raft.wasm?url";
import { type InFlight, type MachineView, World, init } from "quorate/sim/slim";

await init(engine);
const world = World.fromScript("raft\nnodes 5\nseed 7");
const picture = document.querySelector("svg")!;

function place(node: number): [x: number, y: number] {
  const angle = (2 * Math.PI * (node - 1)) / 5;
  return [150 * Math.sin(angle), -150 * Math.cos(angle)];
}

function drawServer(server: MachineView): string {
  if (server.kind !== "raft") return "";
  const { node, up, role, term, electionElapsed, electionTimeout } = server;
  const timer = up && role !== "leader" ? 1 - electionElapsed / electionTimeout : 0;
  return `<g transform="translate(${place(node)})" data-action="${up ? "crash" : "restart"} ${node}" opacity="${up ? 1 : 0.4}">
    <circle r="42" fill="${role === "leader" ? "gold" : "#eee"}" stroke="gray" stroke-width="4" pathLength="1" stroke-dasharray="${timer} 1" />
    <text y="-12">S${node}</text> <text y="4">${role}</text> <text y="20">term ${term}</text></g>`;
}

function drawMessage({ from, to, sent, arrives, kind, raft }: InFlight): string {
  const share = (world.now - sent) / (arrives - sent);
  const [[x1, y1], [x2, y2]] = [place(Number(from)), place(Number(to))];
  const color = raft?.reject ? "red" : kind.startsWith("Vote") ? "blue" : "gray";
  return `<circle r="5" cx="${x1 + share * (x2 - x1)}" cy="${y1 + share * (y2 - y1)}" fill="${color}" />`;
}

function frame(now: number, before = now): void {
  // A millisecond on the screen is 50 microseconds in the world. A hidden tab does not catch up.
  world.runFor(Math.min(now - before, 100) * 50);
  const { flights, machines } = world.view();
  picture.innerHTML = [...flights.map(drawMessage), ...machines.map(drawServer)].join("");
  requestAnimationFrame((next) => frame(next, now));
}

picture.addEventListener("pointerdown", ({ target }) => {
  const action = (target as Element).closest("g")?.dataset["action"];
  if (action) world.act(action);
});
requestAnimationFrame(frame);
