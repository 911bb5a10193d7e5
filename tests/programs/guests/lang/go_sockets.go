// Clients and a server over TCP and a Unix socket, with deadlines, a peer that goes away, and a child: calls that the
// handler makes, and some that it declines.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func serve(listener net.Listener) {
	for {
		connection := must(listener.Accept())
		go func() {
			io.Copy(struct{ io.Writer }{connection}, struct{ io.Reader }{connection})
			connection.Close()
		}()
	}
}

func ask(address net.Addr, client int) {
	connection := must(net.Dial(address.Network(), address.String()))
	defer connection.Close()
	for round := 1; round <= 50; round++ {
		question := bytes.Repeat([]byte{byte(client)}, round*100)
		answer := make([]byte, len(question))
		must(connection.Write(question))
		must(io.ReadFull(connection, answer))
		if !bytes.Equal(question, answer) {
			log.Fatal("another answer")
		}
		time.Sleep(time.Duration(client) * time.Millisecond)
	}
	connection.SetReadDeadline(time.Now().Add(time.Second))
	if _, err := connection.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		log.Fatal(err)
	}
	fmt.Println(address.Network(), client, time.Now().UnixNano())
}

func writeToNobody() {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	connection := must(net.Dial("tcp", listener.Addr().String()))
	must(listener.Accept()).Close()
	for {
		if _, err := connection.Write([]byte("x")); errors.Is(err, syscall.EPIPE) {
			return
		}
	}
}

func main() {
	var clients sync.WaitGroup
	for _, place := range [][2]string{{"tcp", "127.0.0.1:0"}, {"unix", "socket"}} {
		listener := must(net.Listen(place[0], place[1]))
		go serve(listener)
		for client := 0; client < 5; client++ {
			clients.Add(1)
			go func(client int) {
				defer clients.Done()
				ask(listener.Addr(), client)
			}(client)
		}
	}
	writeToNobody()
	fmt.Printf("%s", must(exec.Command("/bin/echo", "a child").Output()))
	clients.Wait()
}
