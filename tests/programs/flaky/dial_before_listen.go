// The server binds its port in a goroutine, and the test sleeps 500 ms in place of waiting for that.
// Report: webrpc/gen-golang#127. With "fixed" the port is bound before the goroutine starts.
package main

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"time"
)

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func main() {
	handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "pong") })
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	address := listener.Addr().String()
	if len(os.Args) > 1 && os.Args[1] == "fixed" {
		go func() { check(http.Serve(listener, handler)) }()
	} else {
		check(listener.Close()) // It only served to find a free port.
		go func() { check(http.ListenAndServe(address, handler)) }()
		time.Sleep(500 * time.Millisecond)
	}
	response, err := http.Get("http://" + address + "/ping")
	check(err)
	check(response.Body.Close())
}
