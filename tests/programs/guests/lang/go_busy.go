// Two goroutines never block: one receives from a closed channel, as a watcher in kube-apiserver does, and one polls.
// Both must be preempted at reproducible points, so that the timer fires.
package main

import (
	"fmt"
	"time"
)

func main() {
	closed, stop, counts := make(chan int), make(chan int), make(chan int)
	close(closed)
	for _, events := range []chan int{closed, nil} {
		go func(events chan int) {
			for count := 0; ; count++ {
				if events != nil {
					select {
					case <-events:
						continue
					case <-stop:
					}
				} else {
					select {
					case <-stop:
					default:
						continue
					}
				}
				counts <- count
				return
			}
		}(events)
	}
	time.Sleep(100 * time.Millisecond)
	close(stop)
	fmt.Println(<-counts, <-counts)
}
