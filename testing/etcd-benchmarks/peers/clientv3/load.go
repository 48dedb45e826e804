package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const keys = 1000

// value is set from --value-size.
var value string

// names are formatted before the measurement, as in the other drivers.
var names = func() (all [keys]string) {
	for i := range all {
		all[i] = fmt.Sprintf("/bench/k%04d", i)
	}
	return all
}()

func key(number int) string { return names[number%keys] }

// createKeys writes the data set, unless it exists.
func createKeys(ctx context.Context, client *clientv3.Client) {
	if r, err := client.Get(ctx, key(keys-1)); err != nil || r.Count == 0 {
		for i := range keys {
			must(client.Put(ctx, key(i), value))
		}
	}
}

// measure prints "bench OPERATION CONCURRENCY CALLS_PER_SECOND P50_US P99_US ERRORS CALLS".
func measure(ctx context.Context, timeout time.Duration, client *clientv3.Client, operation string, concurrency, rate int, warmUp, seconds float64) {
	createKeys(ctx, client)
	call := func(_, number int) error { return limited(ctx, timeout, client, operation, key(number)) }
	if rate == 0 {
		repeat(operation, concurrency, warmUp, seconds, call)
	} else {
		callAtRate(operation, concurrency, rate, warmUp, seconds, call)
	}
}

// callAtRate starts so many calls in each second, and reports them. The time of a call counts from when it was due.
func callAtRate(operation string, concurrency, rate int, warmUp, seconds float64, call func(caller, number int) error) {
	begin, end := window(warmUp, seconds)
	var lock sync.Mutex
	var latencies []time.Duration
	var calls sync.WaitGroup
	failures, started := 0, 0
	for next := time.Now(); next.Before(end); next = next.Add(time.Second / time.Duration(rate)) {
		due, number := next, started
		started++
		for left := time.Until(due); left > 0; left = time.Until(due) {
			pause := syscall.NsecToTimespec(left.Nanoseconds())
			syscall.Nanosleep(&pause, nil) // time.Sleep can be late by a millisecond, which would count against the client.
		}
		calls.Go(func() {
			err := call(number, number)
			took := time.Since(due)
			lock.Lock()
			defer lock.Unlock()
			if err != nil {
				failures++
			} else if due.After(begin) {
				latencies = append(latencies, took)
			}
		})
	}
	calls.Wait()
	fmt.Println(report(operation, concurrency, latencies, seconds, failures), started-failures)
}

// repeat lets each caller make one call after the other, and reports them.
func repeat(operation string, concurrency int, warmUp, seconds float64, call func(caller, number int) error) {
	begin, end := window(warmUp, seconds)
	latencies := make([][]time.Duration, concurrency)
	failures := make([]int, concurrency)
	early := make([]int, concurrency)
	var callers sync.WaitGroup
	for caller := range concurrency {
		callers.Go(func() {
			for number := caller * keys / concurrency; ; number++ {
				start := time.Now()
				if start.After(end) {
					return
				}
				if err := call(caller, number); err != nil {
					failures[caller]++
				} else if start.After(begin) {
					latencies[caller] = append(latencies[caller], time.Since(start))
				} else {
					early[caller]++
				}
			}
		})
	}
	callers.Wait()
	all := slices.Concat(latencies...)
	fmt.Println(report(operation, concurrency, all, seconds, sum(failures)), sum(early)+len(all))
}

func sum(counts []int) (total int) {
	for _, count := range counts {
		total += count
	}
	return total
}

func window(warmUp, seconds float64) (begin, end time.Time) {
	begin = time.Now().Add(time.Duration(warmUp * float64(time.Second)))
	return begin, begin.Add(time.Duration(seconds * float64(time.Second)))
}

func report(operation string, concurrency int, all []time.Duration, seconds float64, failed int) string {
	slices.Sort(all)
	p50, p99 := time.Duration(0), time.Duration(0)
	if len(all) > 0 {
		p50, p99 = all[len(all)/2], all[len(all)*99/100]
	}
	return fmt.Sprintf("bench %s %d %.0f %d %d %d", operation, concurrency, float64(len(all))/seconds, p50.Microseconds(), p99.Microseconds(), failed)
}

func limited(ctx context.Context, timeout time.Duration, client *clientv3.Client, operation, key string) error {
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	return call(ctx, client, operation, key)
}

func call(ctx context.Context, client *clientv3.Client, operation, key string) error {
	switch operation {
	case "get":
		_, err := client.Get(ctx, key)
		return err
	case "put":
		_, err := client.Put(ctx, key, value)
		return err
	case "range":
		r, err := client.Get(ctx, "/bench/", clientv3.WithPrefix())
		if err == nil && len(r.Kvs) != keys {
			return errors.New("not all keys")
		}
		return err
	default:
		return errors.New("unknown operation " + operation)
	}
}
