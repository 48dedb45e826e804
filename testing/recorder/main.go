// Recorder runs the v3 scenarios against real etcd, and either verifies or records the responses. See README.md.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
)

// These paths are relative to this folder, which is the working directory under "go run".
const (
	recordings  = "../../extensions/etcd-embedded/src/test/resources/golden-v3"
	descriptors = "../etcd-test-support/protoset/etcd-v3.protoset"
	realEtcd    = "../../bin/real-etcd"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(arguments []string) error {
	commands := map[string]func(*recorder, context.Context, *Scenario) error{
		"verify": (*recorder).verify,
		"record": (*recorder).record,
	}
	if len(arguments) < 2 || commands[arguments[0]] == nil {
		return errors.New("usage: go -C testing/recorder run . verify|record VERSION [SCENARIO...]")
	}
	command, version := commands[arguments[0]], arguments[1]
	methods, err := readSchema(descriptors)
	if err != nil {
		return err
	}
	scenarios, err := loadAll(arguments[2:])
	if err != nil {
		return err
	}
	etcd, err := findEtcd(version)
	if err != nil {
		return err
	}

	// A signal cancels the context, so that the running etcd is stopped and its data is deleted.
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // Under nohup, keep running.
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	defer stop()
	recorder := &recorder{etcd: etcd, methods: methods}
	failed := 0
	for _, scenario := range scenarios {
		err := command(recorder, ctx, scenario)
		if ctx.Err() != nil {
			return errors.New("interrupted")
		}
		if err != nil {
			failed++
			fmt.Printf("FAIL %s\n%s\n", scenario.Name, err)
		} else {
			fmt.Printf("ok   %s\n", scenario.Name)
		}
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d scenarios failed on etcd %s", failed, len(scenarios), etcd.release)
	}
	fmt.Printf("%d scenarios passed on etcd %s\n", len(scenarios), etcd.release)
	return nil
}

// loadAll reads the scenarios whose names match the glob patterns, or all scenarios if there are no patterns.
func loadAll(patterns []string) ([]*Scenario, error) {
	if len(patterns) == 0 {
		patterns = []string{"*"}
	}
	var scenarios []*Scenario
	for _, pattern := range patterns {
		files, err := filepath.Glob(filepath.Join(recordings, pattern+".json"))
		if err != nil || len(files) == 0 {
			return nil, fmt.Errorf("no scenario in %s matches %q", recordings, pattern)
		}
		for _, file := range files {
			scenario, err := load(file)
			if err != nil {
				return nil, err
			}
			scenarios = append(scenarios, scenario)
		}
	}
	return scenarios, nil
}
