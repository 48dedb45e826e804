package main

import (
	"bytes"
	"net"
	"runtime"
	"syscall"
	"time"
)

// runDelay prints a loopback address, and relays its connections to upstream with an added round-trip time, such as "20ms".
// It does not limit bandwidth.
func runDelay(upstream, roundTrip string) {
	delay, err := time.ParseDuration(roundTrip)
	if err != nil {
		panic(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		panic(err)
	}
	runtime.GOMAXPROCS(16) // A goroutine in sleepUntil keeps its slot for a while, and must not delay the others.
	printLine("%s", listener.Addr())
	for {
		client, err := listener.Accept()
		if err != nil {
			panic(err)
		}
		server, err := net.Dial("tcp", upstream)
		if err != nil {
			client.Close()
			continue
		}
		go copyDelayed(server, client, delay/2)
		go copyDelayed(client, server, delay/2)
	}
}

func copyDelayed(to, from net.Conn, delay time.Duration) {
	type chunk struct {
		due  time.Time
		data []byte
	}
	inFlight := make(chan chunk, 1<<14)
	defer close(inFlight)
	go func() {
		defer to.Close()
		for next := range inFlight {
			sleepUntil(next.due)
			to.Write(next.data) // After an error, the opposite direction closes the source.
		}
	}()
	buffer := make([]byte, 1<<18)
	for {
		count, err := from.Read(buffer)
		if err != nil {
			return
		}
		inFlight <- chunk{time.Now().Add(delay), bytes.Clone(buffer[:count])}
	}
}

// sleepUntil avoids time.Sleep, which rounds up to a whole millisecond on an idle machine.
func sleepUntil(due time.Time) {
	for left := time.Until(due); left > 0; left = time.Until(due) {
		duration := syscall.NsecToTimespec(left.Nanoseconds())
		syscall.Nanosleep(&duration, nil) // Fails only if a signal ends the sleep early.
	}
}
