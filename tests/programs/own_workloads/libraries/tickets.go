// A property of ticket_node.py, and the draws that probe.go lacks. See README.md.
package main

func generate(draw Draw) Op {
	CountLabel("drawn")
	return Op{"flag": draw.Boolean(), "f": draw.Weighted([]int{9, 0, 1}, "usual", "never", "rare"),
		"digits": draw.List(1, 3, func() any { return draw.Integer(0, 9) }), "text": draw.Text(8)}
}

func checkEvents(events []Op) *Violation {
	claims := map[[3]any]Op{}
	for _, event := range events {
		if event.Part("body")["type"] != "claim" {
			continue
		}
		CountLabel("a ticket is claimed")
		claim := [3]any{event["from"], event["to"], event.Part("body")["ticket"]}
		if first, isKnown := claims[claim]; isKnown {
			return Violated("a ticket is claimed twice", first, event)
		}
		claims[claim] = event
	}
	return nil
}

func main() {
	Workload[any]{Generate: generate, CheckEvents: checkEvents, EventKinds: []string{"send"},
		EventServices: []string{"n0", "n1"}, RequiredLabels: []string{"a ticket is claimed"}}.Main()
}
