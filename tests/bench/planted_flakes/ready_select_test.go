// Cause: random numbers. Both queues are full, and select may choose the same queue four times.
package flake

import (
	"sync"
	"testing"
	"time"
)

func TestBatchServesBothQueues(t *testing.T) {
	reads, writes := make(chan int, 4), make(chan int, 4)
	var producers sync.WaitGroup
	for _, queue := range []chan int{reads, writes} {
		producers.Add(1)
		go func(queue chan int) {
			defer producers.Done()
			for request := 0; request < cap(queue); request++ {
				queue <- request
				time.Sleep(100 * time.Microsecond)
			}
		}(queue)
	}
	producers.Wait()
	servedReads, servedWrites := 0, 0
	for i := 0; i < 4; i++ {
		select {
		case <-reads:
			servedReads++
		case <-writes:
			servedWrites++
		}
	}
	if servedReads == 0 || servedWrites == 0 {
		t.Fatalf("a queue starved: %d reads, %d writes", servedReads, servedWrites)
	}
}
