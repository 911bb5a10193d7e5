// A workload for a seat reservation service: what its clients do, and what a correct service would answer.
import * as gyre from './gyre.js';

type Op = { f: 'hold' | 'release'; key: number; who: string };
type Holder = string | null;

class Seats extends gyre.Workload<Op, Holder, number> {
  // After any other error in invoke, the operation may or may not have taken effect.
  definite = ['ECONNREFUSED'];

  generate(draw: gyre.Draw<Op>): Op {
    return { f: draw.choice(['hold', 'release'] as const), key: draw.integer(0, 2), who: draw.choice(['ann', 'bob']) };
  }

  async invoke(node: string, op: Op): Promise<number> {
    const response = await fetch(`http://${node}:8000/${op.f}/${op.key}/${op.who}`, { method: 'POST' });
    await response.text();
    return response.status;
  }

  initial: Holder = null; // The model of one key: who holds the seat.

  step(holder: Holder, op: Op): gyre.Step<Holder, number> {
    if (op.f === 'hold') return holder === null ? [op.who, 200] : [holder, 409];
    return holder === op.who ? [null, 200] : [holder, 409];
  }
}

gyre.main(Seats);
