// Uses every part of gyre.js and of its types. See README.md.
import * as gyre from './gyre.js';

declare const process: { argv: string[] };

type Op = { f: string; n?: number; id?: number; prior?: gyre.Json; since?: gyre.Time; value?: gyre.Json; values?: gyre.Json[] };
type State = { n: number };

class Probe extends gyre.Workload<Op, State> {
  initial = { n: 0 };
  timed = true;
  keepClients = true;
  final = [{ f: 'total' }];
  nodes = ['up'];
  checker = 'set';
  checkerOptions = { strict: true };
  definite = ['ECONNREFUSED'];
  tries = 0;
  count = 0;

  generate(draw: gyre.Draw<Op>): Op {
    return { f: draw.choice(['a', 'b']), n: draw.integer(3, 7), id: draw.index, prior: draw.earlier('a') };
  }

  step(state: State, op: gyre.Performed<Op>): gyre.Step<State> {
    if (op.f === 'add') return [{ n: state.n + op.n! }, op.value!];
    if (op.f === 'pick') return [state, this.choose([10, 20])];
    if (op.f === 'lease') return [state, this.elapsed(op.since!, op.time, 1)];
    return [state, gyre.ANY];
  }

  check(history: gyre.Recorded<Op>[]) {
    if (history[0].f === 'bad') throw new gyre.Violation('bad', history[0]);
  }

  checkFinal(history: gyre.Recorded<Op>[], op: gyre.Recorded<Op>) {
    if (op.result !== history.length) throw new gyre.Violation('wrong total');
  }

  setup() {
    if (++this.tries === 1) throw new Error('not yet');
  }

  async connect(node: string) {
    if (node === 'down') throw new Error('no greeting');
  }

  async invoke(node: string, op: Op): Promise<gyre.Json> {
    if (op.f === 'fail') throw new gyre.Fail('sold out');
    if (op.f === 'unavailable') throw new gyre.Unavailable('503');
    if (op.f === 'refused') throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED', syscall: 'connect' });
    if (op.f === 'lost') throw new Error('lost');
    if (op.f === 'garbled') throw new Error('garbled \udcff');
    if (op.f === 'violation') throw new gyre.Violation('negative');
    if (op.f === 'bytes') return '\udcff';
    if (op.f === 'hang') await new Promise((resolve) => setTimeout(resolve, 1e6));
    return op.f === 'count' ? ++this.count : op.values![0];
  }
}

export class WrongState extends gyre.Workload<Op, State> {
  // @ts-expect-error The types reject a model that returns another type of state.
  step(): [string, number] { return ['', 0]; }
}

const [command, first, ...rest] = process.argv.slice(2);
if (command === undefined) gyre.main(Probe);
else (command === 'sweep' ? gyre.sweep : gyre.replay)(first, ...rest);
