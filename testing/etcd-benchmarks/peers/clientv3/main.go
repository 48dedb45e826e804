// Measures Go's clientv3 as "bin/bench --api v3" measures Pinwheel, with the same options and output.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func main() {
	endpoints := flag.String("endpoints", "", "URL,URL,…")
	settings := flag.String("settings", "default", "default or expert")
	caCertificate := flag.String("cacert", "", "the authority that has signed the certificates of the members")
	operations := flag.String("bench", "", "get, put, range, lock, write-lock, read-write-lock, watch, snapshot, memory or first, or a list of them")
	concurrencies := flag.String("concurrency", "8", "a number or a list")
	warmUp := flag.Float64("warmup", 5, "seconds")
	seconds := flag.Float64("seconds", 5, "")
	takesTurns := flag.Bool("turns", false, "wait for a line of input before each measurement")
	valueSize := flag.Int("value-size", 64, "bytes")
	flag.Parse()
	value = strings.Repeat("v", *valueSize)
	if server := os.Getenv("BENCH_V3_NAME_SERVER"); server != "" {
		net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("udp", server)
		}}
	}

	config := clientv3.Config{Endpoints: strings.Split(*endpoints, ",")}
	w := &workload{root: context.Background(), deadline: 10 * time.Second}
	if *settings == "expert" { // What somebody who knows clientv3 would set. grpc-go pings at most every 10 s.
		w.isExpert = true
		w.root = clientv3.WithRequireLeader(w.root)
		w.deadline = 2 * time.Second
		config.DialTimeout = 2 * time.Second
		config.DialKeepAliveTime = 10 * time.Second
		config.DialKeepAliveTimeout = 2 * time.Second
		config.PermitWithoutStream = true
	}
	begin := time.Now()
	if *caCertificate != "" {
		config.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
		config.TLS.RootCAs.AppendCertsFromPEM(must(os.ReadFile(*caCertificate)))
	}
	client := must(clientv3.New(config))
	if *operations != "" {
		must(client.Get(w.root, "/first"))
		first := time.Since(begin)
		watches := newWatchLoad(client)
		locks := &lockLoad{client: client}
		turns := bufio.NewScanner(os.Stdin)
		for operation := range strings.SplitSeq(*operations, ",") {
			for text := range strings.SplitSeq(*concurrencies, ",") {
				concurrency, err := strconv.Atoi(text)
				if err != nil {
					panic(err)
				}
				if *takesTurns && !turns.Scan() {
					return
				}
				rate := 0
				if line := strings.TrimSpace(turns.Text()); line != "" {
					rate = must(strconv.Atoi(line))
				}
				switch operation {
				case "first":
					fmt.Println("bench first 1", first.Microseconds())
				case "watch":
					watches.delivery(concurrency, *warmUp, *seconds)
				case "snapshot":
					measureSnapshot(w.root, client)
				case "memory":
					watches.memory(concurrency)
				case "lock", "write-lock", "read-write-lock":
					locks.measure(w.root, operation, concurrency, *warmUp, *seconds)
				default:
					timeout := time.Duration(0)
					if w.isExpert {
						timeout = w.deadline
					}
					measure(w.root, timeout, client, operation, concurrency, rate, *warmUp, *seconds)
				}
			}
		}
		return
	}
	w.client = client
	w.run()
}
