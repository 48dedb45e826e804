// The parts of faults.py that need speed, sockets or an etcd client of their own: a network that can fail (network.go),
// writers and reference watches (feed.go), and the history of the cluster (history.go).
// speed.py uses the relay that adds latency (delay.go).
package main

import (
	"bufio"
	"fmt"
	"os"
	"strings"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

func main() {
	switch os.Args[1] {
	case "network":
		runNetwork()
	case "delay":
		runDelay(os.Args[2], os.Args[3])
	case "feed":
		feed(strings.Split(os.Args[2], ","))
	case "history":
		printHistory(os.Args[2], os.Args[3])
	}
}

var (
	out   = bufio.NewWriterSize(os.Stdout, 1<<16)
	outMu sync.Mutex
)

// printLine writes a line at once.
func printLine(format string, values ...any) {
	outMu.Lock()
	defer outMu.Unlock()
	fmt.Fprintf(out, format+"\n", values...)
	out.Flush()
}

func connect(endpoint string) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
	if err != nil {
		panic(err)
	}
	return client
}
