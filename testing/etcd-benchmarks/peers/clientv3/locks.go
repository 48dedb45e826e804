package main

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
)

// lockLoad keeps a session for each contender.
type lockLoad struct {
	client   *clientv3.Client
	sessions []*concurrency.Session
}

// measure lets all contenders acquire and release one lock, and prints the same line as for other calls.
func (l *lockLoad) measure(ctx context.Context, operation string, contenders int, warmUp, seconds float64) {
	for len(l.sessions) < contenders {
		l.sessions = append(l.sessions, must(concurrency.NewSession(l.client)))
	}
	// RWMutex writes a new key each time, and etcd goes through the deleted ones until it is compacted.
	name := fmt.Sprintf("/locks/%d", time.Now().UnixNano())
	repeat(operation, contenders, warmUp, seconds, func(contender, number int) error {
		session := l.sessions[contender]
		if operation == "lock" {
			mutex := concurrency.NewMutex(session, name)
			if err := mutex.Lock(ctx); err != nil {
				return err
			}
			return mutex.Unlock(ctx)
		}
		mutex := recipe.NewRWMutex(session, name)
		lock, unlock := mutex.Lock, mutex.Unlock
		if operation == "read-write-lock" && (contender+number)%10 != 0 {
			lock, unlock = mutex.RLock, mutex.RUnlock
		}
		if err := lock(); err != nil {
			return err
		}
		return unlock()
	})
}
