// Reads lock commands from stdin, runs them on etcd's RWMutex recipe, and echoes each command when it completes.
// The arguments are an endpoint and the name of the lock.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
)

func main() {
	client, err := clientv3.NewFromURL(os.Args[1])
	check(err)
	session, err := concurrency.NewSession(client)
	check(err)
	defer session.Close()
	mutex := recipe.NewRWMutex(session, os.Args[2])
	commands := map[string]func() error{"read": mutex.RLock, "write": mutex.Lock, "release": mutex.Unlock}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		check(commands[lines.Text()]())
		fmt.Println(lines.Text())
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
