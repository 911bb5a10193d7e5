// Prints one line "@SOURCE OUTCOME" for each source of variation in Go.
package main

import (
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

var keep []byte

func say(name string, outcome interface{}) { fmt.Println("@go_"+name, outcome) }

func main() {
	for k := range map[int]int{1: 0, 2: 0, 3: 0} {
		say("first_map_key", k)
		break
	}
	c := make(chan string, 3)
	for _, n := range []string{"a", "b", "c"} {
		go func(n string) { c <- n }(n)
	}
	say("start_order", <-c+<-c+<-c)
	var wg sync.WaitGroup
	wg.Add(1)
	go wg.Done()
	wg.Wait()
	say("goroutines_left_after_wait", runtime.NumGoroutine() > 1)
	var finalized int32
	runtime.SetFinalizer(new([64]byte), func(*[64]byte) { atomic.StoreInt32(&finalized, 1) })
	runtime.GC()
	say("finalized_after_gc", atomic.LoadInt32(&finalized))
	for i := 0; i < 20; i++ {
		keep = make([]byte, 1<<20)
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	say("collections", m.NumGC)
	a, b := time.Now(), time.Now()
	say("two_reads_same_us", a.UnixMicro() == b.UnixMicro())
}
