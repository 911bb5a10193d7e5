"""A node's side of the protocol: messages in and out, requests to others, timers. Copy it beside your program.

    node = Node()

    @node.on("echo")
    def echo(request):
        return {"type": "echo_ok", "echo": request["body"]["echo"]}

    node.run()

Handlers, callbacks and timers run one at a time, so they need no locks. While one of them waits in node.rpc(), others
run: what it knew before the call may have changed after it.
"""
import json
import os
import sys
import threading
import time


class RPCError(Exception):
    """An error as the protocol has it. A handler that raises it answers with it."""

    def __init__(self, code, text):
        super().__init__(f"error {code}: {text}")
        self.code = code
        self.text = text


class Node:
    def __init__(self):
        self.lock = threading.RLock()  # Guards all below, stdout, and what handlers share.
        self.node_id = None
        self.peers = []  # The other nodes.
        self.handlers = {"init": self.init}
        self.timers = []
        self.callbacks = {}  # msg_id -> what is called with the reply
        self.last_msg_id = 0
        self.reader = None  # The thread that reads stdin.
        self.ended = threading.Event()

    def on(self, kind):
        """Decorates the handler of a type of message. It returns the reply's body, or None to reply later or never."""
        def register(handler):
            self.handlers[kind] = handler
            return handler
        return register

    def every(self, seconds):
        """Decorates what is done again and again, from init on."""
        def register(action):
            self.timers.append((seconds, action))
            return action
        return register

    def send(self, dest, body):
        with self.lock:
            print(json.dumps({"src": self.node_id, "dest": dest, "body": body}), flush=True)

    def reply(self, request, body):
        self.send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})

    def call(self, dest, body, callback):
        """Sends a request; callback gets the reply's body, or is never called: messages get lost."""
        with self.lock:
            self.last_msg_id += 1
            self.callbacks[self.last_msg_id] = callback
            self.send(dest, {**body, "msg_id": self.last_msg_id})

    def rpc(self, dest, body, timeout=1.0):
        """Sends a request to a node or a service, waits, and returns the reply's body. Raises RPCError if that is an
        error; code 0 means that no reply came in time, and that the request may have been carried out all the same."""
        with self.lock:
            replies = []
            arrived = threading.Condition(self.lock)

            def take(reply):
                replies.append(reply)
                arrived.notify()

            self.call(dest, body, take)
            self.let_others_read()
            if not arrived.wait_for(lambda: replies, timeout):
                raise RPCError(0, f"{dest} did not answer {body['type']} within {timeout} s")
        if replies[0]["type"] == "error":
            raise RPCError(replies[0]["code"], replies[0].get("text", ""))
        return replies[0]

    def sleep(self, seconds):
        """Waits while others run, as rpc does; in time.sleep() all would wait."""
        with self.lock:
            self.let_others_read()
            threading.Condition(self.lock).wait(seconds)

    def run(self):
        """Handles messages until stdin ends. An exception in any thread ends the program."""
        threading.excepthook = lambda failure: (sys.excepthook(*failure[:3]), os._exit(1))
        self.reader = threading.current_thread()
        self.read()
        self.ended.wait()

    def read(self):
        while self.reader is threading.current_thread():
            line = sys.stdin.readline()
            if not line:
                self.ended.set()
                return
            with self.lock:
                self.handle(json.loads(line))

    def let_others_read(self):
        """Has another thread read on, if this is the one that does. Replies come on stdin, too."""
        if self.reader is threading.current_thread():
            self.reader = threading.Thread(target=self.read, daemon=True)
            self.reader.start()

    def handle(self, message):
        body = message["body"]
        if "in_reply_to" in body:
            callback = self.callbacks.pop(body["in_reply_to"], None)
            if callback:
                callback(body)
            return
        try:
            if body["type"] not in self.handlers:
                raise RPCError(10, f"this node knows no {body['type']}")
            reply = self.handlers[body["type"]](message)
        except RPCError as error:
            reply = {"type": "error", "code": error.code, "text": error.text}
        if reply and "msg_id" in body:
            self.reply(message, reply)

    def init(self, message):
        self.node_id = message["body"]["node_id"]
        self.peers = [name for name in message["body"]["node_ids"] if name != self.node_id]
        self.reply(message, {"type": "init_ok"})
        for seconds, action in self.timers:
            threading.Thread(target=self.repeat, args=(seconds, action), daemon=True).start()

    def repeat(self, seconds, action):
        while True:
            time.sleep(seconds)
            with self.lock:
                action()
