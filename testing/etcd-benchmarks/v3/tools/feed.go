package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	feedPeriod   = 20 * time.Millisecond
	feedTimeout  = 250 * time.Millisecond
	probePeriod  = 100 * time.Millisecond
	probeTimeout = 300 * time.Millisecond
)

// feed writes the keys /w/feed/…, and shows what the cluster can do without the client under test. It prints, with the
// time in microseconds since 1970:
//
//	event TIME REVISION   a member has delivered a change below /w/
//	get TIME, put TIME    a member has answered a linearizable read or a write
//
// It stops writing when its standard input is closed.
func feed(endpoints []string) {
	var clients []*clientv3.Client
	for i, endpoint := range endpoints {
		client := connect(endpoint)
		clients = append(clients, client)
		key := fmt.Sprint("/probe/", i)
		go printEvents(client)
		go probe("get", func(ctx context.Context) error { _, err := client.Get(ctx, key); return err })
		go probe("put", func(ctx context.Context) error { _, err := client.Put(ctx, key, "p"); return err })
	}
	var stopped atomic.Bool
	go func() {
		io.Copy(io.Discard, os.Stdin)
		stopped.Store(true)
	}()
	padding := strings.Repeat("f", 100)
	member := 0
	for n := 1; ; n++ {
		next := time.Now().Add(feedPeriod)
		for !stopped.Load() {
			ctx, cancel := context.WithTimeout(context.Background(), feedTimeout)
			_, err := clients[member%len(clients)].Put(ctx, fmt.Sprint("/w/feed/", n%20), fmt.Sprint(n, "-", padding))
			cancel()
			if err == nil {
				printLine("put %d", time.Now().UnixMicro())
				break
			}
			member++
		}
		if n%10 == 0 {
			member++
		}
		time.Sleep(time.Until(next))
	}
}

func printEvents(client *clientv3.Client) {
	for response := range client.Watch(context.Background(), "/w/", clientv3.WithPrefix(), clientv3.WithRev(1)) {
		now := time.Now().UnixMicro()
		for _, event := range response.Events {
			printLine("event %d %d", now, event.Kv.ModRevision)
		}
	}
}

func probe(name string, call func(context.Context) error) {
	for range time.Tick(probePeriod) {
		ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
		if call(ctx) == nil {
			printLine("%s %d", name, time.Now().UnixMicro())
		}
		cancel()
	}
}
