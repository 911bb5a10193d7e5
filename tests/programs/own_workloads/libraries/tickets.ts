// A property of ticket_node.py, and the draws that probe.ts lacks. See README.md.
import * as gyre from './gyre.js';

class Tickets extends gyre.Workload {
  eventKinds = ['send'];
  eventServices = ['n0', 'n1'];
  requiredLabels = ['a ticket is claimed'];

  generate(draw: gyre.Draw) {
    gyre.label('drawn');
    return {
      flag: draw.boolean(),
      f: draw.weighted([[9, 'usual'], [0, 'never'], [1, 'rare']]),
      digits: draw.list(1, 3, () => draw.integer(0, 9)),
      text: draw.text(8),
    };
  }

  checkEvents(events: gyre.Event<{ type: string; ticket: number }>[]) {
    const claims = new Map<string, { index: number }>();
    for (const event of events) {
      if (event.kind !== 'send' || event.body.type !== 'claim') continue;
      gyre.label('a ticket is claimed');
      const claim = `${event.from} ${event.to} ${event.body.ticket}`;
      if (claims.has(claim)) throw new gyre.Violation('a ticket is claimed twice', claims.get(claim)!, event);
      claims.set(claim, event);
    }
  }
}

gyre.main(Tickets);
