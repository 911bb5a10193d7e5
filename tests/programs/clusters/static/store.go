// A set that keeps its members in a file: "add MEMBER" is answered by "ok", "all" by the members and "end".
package main

import (
	"bufio"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
	"sync"
)

const path = "/data/members"

var lock sync.Mutex

func add(member string) error {
	lock.Lock()
	defer lock.Unlock()
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err = fmt.Fprintln(file, member); err != nil {
		return err
	}
	return file.Sync()
}

func serve(connection net.Conn) {
	defer connection.Close()
	lines := bufio.NewScanner(connection)
	for lines.Scan() {
		words := strings.Fields(lines.Text())
		if len(words) != 2 {
			members, _ := os.ReadFile(path)
			fmt.Fprintf(connection, "%send\n", members)
		} else if err := add(words[1]); err != nil {
			log.Fatal(err)
		} else {
			fmt.Fprintln(connection, "ok")
		}
	}
}

// A power failure can leave part of an unacknowledged line, or NUL bytes, at the end of the file.
func truncateTornLine() error {
	members, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	text, _, _ := strings.Cut(string(members), "\x00")
	return os.Truncate(path, int64(strings.LastIndex(text, "\n")+1))
}

func main() {
	directory, err := os.Open("/data")
	if err == nil {
		var file *os.File
		if file, err = os.OpenFile(path, os.O_CREATE, 0o644); err == nil {
			file.Close()
			err = directory.Sync()
		}
	}
	if err == nil {
		err = truncateTornLine()
	}
	if err != nil {
		log.Fatal(err)
	}
	listener, err := net.Listen("tcp", ":7000")
	if err != nil {
		log.Fatal(err)
	}
	for {
		connection, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go serve(connection)
	}
}
