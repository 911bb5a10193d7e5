"""An event's listener runs in a thread, and the test sleeps 100 ms in place of waiting for it.

Report: apify/crawlee-python#1830. With "fixed" it awaits the listeners.
"""

import asyncio
import sys
from collections.abc import Callable


class Emitter:
    def __init__(self, *listeners: Callable[[str], None]) -> None:
        self.listeners = listeners
        self.running: list[asyncio.Task[None]] = []

    def emit(self, event: str) -> None:
        for listener in self.listeners:
            self.running.append(asyncio.create_task(asyncio.to_thread(listener, event)))


async def heard_events(fixed: bool) -> list[str]:
    heard: list[str] = []
    emitter = Emitter(heard.append)
    emitter.emit("saved")
    if fixed:
        await asyncio.gather(*emitter.running)
    else:
        await asyncio.sleep(0.1)
    return list(heard)


if __name__ == "__main__":
    events = asyncio.run(heard_events(sys.argv[1:] == ["fixed"]))
    if events != ["saved"]:
        sys.exit(f"the listener heard {events}")
