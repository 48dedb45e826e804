// Usage: endpoints ETCD
//
// Uses etcd's endpoints package to register an instance of services/pay, and then prints the instances of
// services/shop.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client, err := clientv3.NewFromURL(os.Args[1])
	check(err)
	defer client.Close()

	pay, err := endpoints.NewManager(client, "services/pay")
	check(err)
	metadata := map[string]any{"note": "<ü/\"x\">", "weight": 2}
	check(pay.AddEndpoint(ctx, "services/pay/one", endpoints.Endpoint{Addr: "[fd00::7]:9000", Metadata: metadata}))

	shop, err := endpoints.NewManager(client, "services/shop")
	check(err)
	changes, err := shop.NewWatchChannel(ctx)
	check(err)
	for _, change := range <-changes {
		fmt.Println(change.Key, change.Endpoint.Addr, change.Endpoint.Metadata)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
