"""A replicated key-value store. docs/teaching/build-on-raft.md explains it."""

import json

import replica


class Store:
    def __init__(self, snapshot: bytes | None) -> None:
        self.values: dict[str, str] = json.loads(snapshot) if snapshot else {}

    def apply(self, command: object) -> object:
        match command:
            case ["set", str(key), str(value)]:
                self.values[key] = value
            case ["append", str(key), str(value)]:
                self.values[key] = self.values.get(key, "") + value
            case ["delete", str(key)]:
                return self.values.pop(key, None)
            case _:
                raise ValueError('expected ["set", KEY, TEXT], ["append", KEY, TEXT] or ["delete", KEY]')
        return len(self.values[key])

    def query(self, key: str) -> object:
        return self.values.get(key)

    def snapshot(self) -> bytes:
        return json.dumps(self.values).encode()


if __name__ == "__main__":
    replica.main(Store)
