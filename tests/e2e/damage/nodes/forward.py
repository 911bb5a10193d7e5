"""Registers on the first node. The others forward requests until they get a result."""

import node

values, pending, results = {}, {}, {}


def execute(op):
    if op["type"] == "read":
        return {"value": values.get(op["key"])}
    if op["type"] == "cas" and values.get(op["key"]) != op["from"]:
        return {"kind": "error", "code": 22}
    values[op["key"]] = op.get("value", op.get("to"))
    return {}


def submit(m):
    ticket = f"{m['src']}-{m['msg_id']}"
    pending[ticket] = m
    node.send(node.names[0], "apply", ticket=ticket, op=m)


node.handlers.update(read=submit, write=submit, cas=submit)


@node.every(0.4)
def resend():
    for m in list(pending.values()):
        submit(m)


@node.on
def apply(m):
    op = m["op"]
    if m["ticket"] not in results or op["type"] != "cas":
        node.damage(m, m["ticket"] in results and op["type"] == "write" and values[op["key"]] != op["value"])
        results[m["ticket"]] = execute(op)
    node.reply(m, ticket=m["ticket"], result=results[m["ticket"]])


@node.on
def apply_ok(m):
    if m["ticket"] in pending:
        node.reply(pending.pop(m["ticket"]), **m["result"])


node.run()
