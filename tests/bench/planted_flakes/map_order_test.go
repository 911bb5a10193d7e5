// Cause: random numbers. Two replicas tie, and the iteration order of a map breaks the tie.
package flake

import (
	"sync"
	"testing"
	"time"
)

func TestPicksLeastLoadedReplica(t *testing.T) {
	names := []string{"east", "north", "west", "south"}
	queues := [][]int{{1, 2}, {4, 4}, {3}, {5, 1}}
	loads := make([]int, len(names))
	var probes sync.WaitGroup
	for i := range names {
		probes.Add(1)
		go func(i int) {
			defer probes.Done()
			time.Sleep(time.Millisecond)
			for _, cost := range queues[i] {
				loads[i] += cost
			}
		}(i)
	}
	probes.Wait()
	byName := map[string]int{}
	for i, name := range names {
		byName[name] = loads[i]
	}
	best := ""
	for name, load := range byName {
		if best == "" || load < byName[best] {
			best = name
		}
	}
	if best != "east" {
		t.Fatalf("picked %s, want east", best)
	}
}
