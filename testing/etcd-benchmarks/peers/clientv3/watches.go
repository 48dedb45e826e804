package main

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// watchLoad measures many watches. They stay open for later measurements.
type watchLoad struct {
	client    *clientv3.Client
	prefix    string
	delivered chan struct{}
	watched   map[string]bool
}

func newWatchLoad(client *clientv3.Client) *watchLoad {
	return &watchLoad{client, fmt.Sprintf("/watched/%d/", os.Getpid()), make(chan struct{}, 1<<30), map[string]bool{}}
}

// delivery measures the time from a write to its delivery by the last watch of the key.
func (w *watchLoad) delivery(watches int, warmUp, seconds float64) {
	key := fmt.Sprint(w.prefix, watches)
	if !w.watched[key] {
		w.watched[key] = true
		for range watches {
			w.watch(key)
		}
	}
	begin, end := window(warmUp, seconds)
	var latencies []time.Duration
	for start := time.Now(); start.Before(end); start = time.Now() {
		must(w.client.Put(context.Background(), key, value))
		w.awaitEvents(watches)
		if start.After(begin) {
			latencies = append(latencies, time.Since(start))
		}
	}
	fmt.Println(report("watch", watches, latencies, seconds, 0))
}

// memory gives each of many keys a watch and a lease. The heap includes the stacks of goroutines.
func (w *watchLoad) memory(count int) {
	ctx := context.Background()
	for i := range count {
		key := fmt.Sprint(w.prefix, count, "/", i)
		w.watch(key)
		lease := must(w.client.Grant(ctx, 60)).ID
		must(w.client.KeepAlive(ctx, lease))
		must(w.client.Put(ctx, key, value, clientv3.WithLease(lease)))
	}
	w.awaitEvents(count)
	runtime.GC()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	fmt.Printf("bench memory %d %d\n", count, (memory.HeapAlloc+memory.StackInuse)/1024)
}

// watch returns when the server has created the watch.
func (w *watchLoad) watch(key string) {
	responses := w.client.Watch(context.Background(), key)
	go func() {
		for response := range responses {
			for range response.Events {
				w.delivered <- struct{}{}
			}
		}
	}()
}

func (w *watchLoad) awaitEvents(count int) {
	for range count {
		<-w.delivered
	}
}

func must[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}
