package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	readDeadline = 10 * time.Second
	lockWait     = 20 * time.Second
	ttlSeconds   = 5
	shortPause   = 10 * time.Millisecond
)

// A workload uses one client while members fail.
type workload struct {
	client   *clientv3.Client
	root     context.Context
	deadline time.Duration // Of each call.
	isExpert bool
}

func (w *workload) run() {
	go w.watch()
	go w.keepLeases()
	go w.holdLocks("long", 7*time.Second)
	go w.holdLocks("short", 200*time.Millisecond)
	go w.get()
	go w.put()
	w.count()
}

func (w *workload) limited(parent context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(parent, w.deadline)
}

func (w *workload) get() {
	for {
		start := now()
		all, cancelAll := context.WithTimeout(w.root, readDeadline)
		var err error
		for {
			ctx, cancel := w.limited(all)
			_, err = w.client.Get(ctx, "/reader")
			cancel()
			if err == nil || !w.isExpert || all.Err() != nil {
				break
			}
		}
		cancelAll()
		if err != nil {
			printResult("get", start, "error", "-", "-", err)
		} else {
			printResult("get", start, "ok", "-", "-", nil)
		}
		time.Sleep(5 * time.Millisecond)
	}
}

func (w *workload) put() {
	for n := 0; ; n++ {
		start := now()
		key, value := fmt.Sprint("/put/", n), fmt.Sprint("p", n)
		ctx, cancel := w.limited(w.root)
		_, err := w.client.Put(ctx, key, value)
		cancel()
		printResult("put", start, writeOutcome(err), key, value, err)
		time.Sleep(10 * time.Millisecond)
	}
}

// count changes a key only if it has the value that this worker knows.
func (w *workload) count() {
	known := ""
	for n := 0; ; n++ {
		if known == "" {
			known = w.readCounter()
		} else {
			known = w.changeCounter(known, fmt.Sprint("c", n))
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// readCounter returns "" if the value must be read again.
func (w *workload) readCounter() string {
	ctx, cancel := w.limited(w.root)
	defer cancel()
	r, err := w.client.Get(ctx, "/counter")
	if err != nil {
		return ""
	}
	if len(r.Kvs) == 0 {
		w.client.Put(ctx, "/counter", "c0")
		return ""
	}
	return string(r.Kvs[0].Value)
}

func (w *workload) changeCounter(from, to string) string {
	start := now()
	ctx, cancel := w.limited(w.root)
	defer cancel()
	r, err := w.client.Txn(ctx).If(clientv3.Compare(clientv3.Value("/counter"), "=", from)).
		Then(clientv3.OpPut("/counter", to)).Else(clientv3.OpGet("/counter")).Commit()
	if err != nil {
		printResult("cas", start, writeOutcome(err), "/counter", to, err)
		return ""
	}
	if !r.Succeeded {
		printResult("cas", start, "refused", "/counter", to, nil)
		return string(r.Responses[0].GetResponseRange().Kvs[0].Value)
	}
	printResult("cas", start, "ok", "/counter", to, nil)
	return to
}

func (w *workload) watch() {
	last := int64(0)
	for {
		options := []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithCreatedNotify()}
		if last > 0 {
			options = append(options, clientv3.WithRev(last+1))
		}
		ctx, cancel := context.WithCancel(w.root)
		for r := range w.client.Watch(ctx, "/w/feed/", options...) {
			if r.Created {
				printResult("watch", now(), "created", "-", r.Header.Revision, nil)
			}
			if r.Err() != nil {
				printResult("watch", now(), "error", "-", "-", r.Err())
				last = max(last, r.CompactRevision-1) // Continues after a gap.
			}
			for _, event := range r.Events {
				last = event.Kv.ModRevision
				printResult("watch", now(), "event", "-", last, nil)
			}
		}
		cancel()
		printResult("watch", now(), "closed", "-", "-", nil)
		time.Sleep(shortPause)
	}
}

func (w *workload) keepLeases() {
	for n := 0; ; n++ {
		value := fmt.Sprint("l", n)
		if err := w.keepLease(value); err != nil {
			printResult("lease", now(), "error", "-", "-", err)
		}
		time.Sleep(shortPause)
	}
}

// keepLease returns when the lease is lost, or with an error if there is none.
func (w *workload) keepLease(value string) error {
	ctx, cancel := w.limited(w.root)
	defer cancel()
	lease, err := w.client.Grant(ctx, ttlSeconds)
	if err != nil {
		return err
	}
	if _, err = w.client.Put(ctx, "/w/lease", value, clientv3.WithLease(lease.ID)); err != nil {
		return err
	}
	printResult("lease", now(), "granted", "/w/lease", value, nil)
	kept, stop := context.WithCancel(w.root)
	defer stop()
	renewals, err := w.client.KeepAlive(kept, lease.ID)
	if err == nil {
		for range renewals {
			printResult("lease", now(), "renewed", "/w/lease", value, nil)
		}
	}
	printResult("lease", now(), "lost", "/w/lease", value, err)
	return nil
}

// holdLocks keeps its session from one time to the next, until there is trouble with it.
func (w *workload) holdLocks(holder string, hold time.Duration) {
	var session *concurrency.Session
	for {
		start := now()
		var err error
		if session == nil {
			session, err = w.newSession()
		}
		if err == nil {
			err = w.holdLock(session, start, holder, hold)
		}
		if err != nil {
			printResult("lock", start, "error", "-", holder, err)
			if session != nil {
				go session.Close()
				session = nil
			}
			time.Sleep(shortPause)
		}
	}
}

func (w *workload) newSession() (*concurrency.Session, error) {
	ctx, cancel := context.WithCancel(w.root) // The session lives as long as its context.
	timer := time.AfterFunc(w.deadline, cancel)
	session, err := concurrency.NewSession(w.client, concurrency.WithTTL(ttlSeconds), concurrency.WithContext(ctx))
	if err != nil {
		return nil, err
	}
	if !timer.Stop() {
		return nil, context.DeadlineExceeded
	}
	return session, nil
}

func (w *workload) holdLock(session *concurrency.Session, start int64, holder string, hold time.Duration) error {
	mutex := concurrency.NewMutex(session, "/w/lock")
	ctx, cancel := context.WithTimeout(w.root, lockWait)
	err := mutex.Lock(ctx)
	cancel()
	if err != nil {
		return err
	}
	printResult("lock", start, "held", mutex.Key(), holder, nil)
	select {
	case <-session.Done():
		printResult("lock", now(), "lost", mutex.Key(), holder, nil)
		return errors.New("the session has ended")
	case <-time.After(hold):
	}
	printResult("lock", now(), "releasing", mutex.Key(), holder, nil)
	ctx, cancel = w.limited(w.root)
	defer cancel()
	if err := mutex.Unlock(ctx); err != nil {
		return err
	}
	printResult("lock", now(), "released", mutex.Key(), holder, nil)
	return nil
}
