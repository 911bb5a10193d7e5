"""What the nodes for transactions share."""
from node import RPCError

NO_KEY = 20
NO_MATCH = 22
CONFLICT = 30
TIMEOUT_SECONDS = 2


def read(node, service, key, default=None):
    """The value of a key in a service, or `default` if it has none."""
    try:
        return node.rpc(service, {"type": "read", "key": key}, TIMEOUT_SECONDS)["value"]
    except RPCError as error:
        if error.code != NO_KEY:
            raise
        return default


def write(node, service, key, value):
    node.rpc(service, {"type": "write", "key": key, "value": value}, TIMEOUT_SECONDS)


def cas(node, service, key, old, new):
    """Whether the key had the old value, or none, and now has the new one."""
    body = {"type": "cas", "key": key, "from": old, "to": new, "create_if_not_exists": True}
    try:
        node.rpc(service, body, TIMEOUT_SECONDS)
        return True
    except RPCError as error:
        if error.code != NO_MATCH:
            raise
        return False


def first_node(node):
    """The node whose name is the least: the same everywhere."""
    return min([node.node_id, *node.peers])


def after(f, old, value):
    """What a key is after a write of f, "append" or "w"; `old` is None where it had no value."""
    return value if f == "w" else (old or []) + [value]
