"""Generated systems for twins.py. Each simulated process imports some of these modules, so their imports are few."""

from __future__ import annotations

import json
import os

TYPE_CHECKING = False  # Importing typing would slow down every node.
if TYPE_CHECKING:
    from typing import Any

    Json = dict[str, Any]
else:
    Json = dict

INVENTED = 987654321  # No client writes this value, and no sum reaches it.
REDELIVERY_S = 60


def read_plan() -> Json:
    """Returns the fields of plans.Plan, which the driver has stored next to this package."""
    with open(os.path.dirname(__path__[0]) + "/plan.json", encoding="utf-8") as file:
        plan: Json = json.load(file)
    return plan


def mark(event: str) -> None:
    """Records an event for truth.py in the log of this process."""
    os.write(2, f"twin: {event}\n".encode())
