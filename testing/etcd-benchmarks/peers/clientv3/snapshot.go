package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// measureSnapshot saves one snapshot, and prints "bench snapshot 1 MICROSECONDS BYTES".
func measureSnapshot(ctx context.Context, client *clientv3.Client) {
	createKeys(ctx, client)
	file := must(os.CreateTemp("", "snapshot"))
	defer file.Close()
	os.Remove(file.Name()) // Unlink it now, because the driver may be killed right after its last result.
	begin := time.Now()
	source := must(client.Snapshot(ctx))
	defer source.Close()
	size := must(io.Copy(file, source))
	if err := file.Sync(); err != nil {
		panic(err)
	}
	fmt.Println("bench snapshot 1", time.Since(begin).Microseconds(), size)
}
