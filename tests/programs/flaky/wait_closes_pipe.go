// Wait closes a command's pipe as soon as the command has exited, while a goroutine may still have to read it.
// Report: terramate-io/terramate#2221. With "fixed" the reader is awaited first.
package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
)

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func main() {
	fixed := len(os.Args) > 1 && os.Args[1] == "fixed"
	command := exec.Command("/bin/sh", "-c", "echo one; sleep 0.05; echo two")
	pipe, err := command.StdoutPipe()
	check(err)
	check(command.Start())
	var output []byte
	read := make(chan struct{})
	go func() {
		defer close(read)
		output, err = io.ReadAll(pipe)
	}()
	if fixed {
		<-read
	}
	check(command.Wait())
	<-read
	if string(output) != "one\ntwo\n" {
		check(fmt.Errorf("the output is %q: %v", output, err))
	}
}
