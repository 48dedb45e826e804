package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const longestValue = 40

// printHistory prints every change from a revision until now: "REVISION put|delete KEY =VALUE VERSION".
func printHistory(endpoint, from string) {
	first, err := strconv.ParseInt(from, 10, 64)
	if err != nil {
		panic(err)
	}
	client := connect(endpoint)
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	end, err := client.Put(ctx, "/end", "-") // A change that the watch will certainly deliver.
	if err != nil {
		panic(err)
	}
	defer out.Flush()
	for response := range client.Watch(ctx, "/", clientv3.WithPrefix(), clientv3.WithRev(first)) {
		if response.Err() != nil {
			panic(response.Err())
		}
		for _, event := range response.Events {
			if event.Kv.ModRevision >= end.Header.Revision {
				return
			}
			value := string(event.Kv.Value)
			fmt.Fprintf(out, "%d %s %s =%s %d\n", event.Kv.ModRevision, strings.ToLower(event.Type.String()), event.Kv.Key,
				value[:min(len(value), longestValue)], event.Kv.Version)
		}
	}
	panic("the history ended early")
}
