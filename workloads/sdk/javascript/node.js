// A node's side of the protocol: messages in and out, requests to others, timers. Copy it beside your program.
//
//   const { Node } = require('./node.js');
//   const node = new Node();
//   node.on('echo', ({ body }) => ({ type: 'echo_ok', echo: body.echo }));
//   node.run();
//
// A handler may be async, and await node.rpc(). Others run meanwhile: what it knew before may have changed after it.
// JavaScript rounds integers beyond 2^53. Use strings for ids and the like.
'use strict';

const readline = require('node:readline');

// An error as the protocol has it. A handler that throws it answers with it.
class RPCError extends Error {
  constructor(code, text) {
    super(`error ${code}: ${text}`);
    this.code = code;
    this.text = text;
  }
}

class Node {
  id = null; // Known from init on, as are the peers.
  peers = []; // The other nodes.
  #handlers = new Map([['init', (request) => this.#init(request)]]);
  #timers = [];
  #waiting = new Map(); // msg_id -> what is done with the reply
  #lastMsgId = 0;

  // Sets the handler of a type of message. It returns the reply's body, or nothing to reply later or never.
  on(type, handler) {
    this.#handlers.set(type, handler);
  }

  // Does something again and again, from init on.
  every(milliseconds, action) {
    this.#timers.push({ milliseconds, action });
  }

  send(dest, body) {
    process.stdout.write(`${JSON.stringify({ src: this.id, dest, body })}\n`);
  }

  reply(request, body) {
    this.send(request.src, { ...body, in_reply_to: request.body.msg_id });
  }

  // Sends a request to a node or a service. The promise gives the reply's body, or fails with an RPCError if that is an
  // error; code 0 means that no reply came in time, and that the request may have been carried out all the same.
  rpc(dest, body, milliseconds = 1000) {
    this.#lastMsgId += 1;
    const msgId = this.#lastMsgId;
    return new Promise((resolve, reject) => {
      const timeout = setTimeout(() => {
        this.#waiting.delete(msgId);
        reject(new RPCError(0, `${dest} did not answer ${body.type} within ${milliseconds} ms`));
      }, milliseconds).unref();
      this.#waiting.set(msgId, (reply) => {
        clearTimeout(timeout);
        if (reply.type === 'error') reject(new RPCError(reply.code, reply.text));
        else resolve(reply);
      });
      this.send(dest, { ...body, msg_id: msgId });
    });
  }

  // Handles messages until stdin ends. The timers are unref'ed, so that they do not keep the program going after that.
  run() {
    const lines = readline.createInterface({ input: process.stdin });
    lines.on('line', (line) => this.#handle(JSON.parse(line)));
  }

  async #handle(message) {
    const { body } = message;
    if (body.in_reply_to !== undefined) {
      this.#waiting.get(body.in_reply_to)?.(body);
      this.#waiting.delete(body.in_reply_to);
      return;
    }
    let reply;
    try {
      const handler = this.#handlers.get(body.type);
      if (!handler) throw new RPCError(10, `this node knows no ${body.type}`);
      reply = await handler(message);
    } catch (error) {
      if (!(error instanceof RPCError)) throw error;
      reply = { type: 'error', code: error.code, text: error.text };
    }
    if (reply && body.msg_id !== undefined) this.reply(message, reply);
  }

  #init({ body }) {
    this.id = body.node_id;
    this.peers = body.node_ids.filter((name) => name !== this.id);
    for (const { milliseconds, action } of this.#timers) setInterval(action, milliseconds).unref();
    return { type: 'init_ok' };
  }
}

module.exports = { Node, RPCError };
