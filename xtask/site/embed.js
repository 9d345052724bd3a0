// Starts the <quorum-lab> elements of a page of the manual.
for (const lab of document.querySelectorAll("quorum-lab")) {
  // The Lab passes on an arrow key at either end of a tour, and mdBook would then leave the page.
  lab.addEventListener("keydown", (event) => {
    if (event instanceof KeyboardEvent && event.key.startsWith("Arrow")) event.stopPropagation();
  });

  const root = document.documentElement;
  const followTheme = () => lab.setAttribute("theme", root.matches(".light, .rust") ? "light" : "dark");
  new MutationObserver(followTheme).observe(root, { attributeFilter: ["class"] });
  followTheme();
  import("./lab/quorum-lab.js");
}
