package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

const (
	// The number of writes that precede a scenario. Recording and verifying use different numbers, which exposes any
	// response that depends on the absolute revision.
	writesBeforeRecording = 1
	writesBeforeVerifying = 37

	maxTimingAttempts = 3
)

// A recorder records and verifies scenarios on one etcd version.
type recorder struct {
	etcd    binary
	methods schema
}

// verify runs a scenario, and returns an error that lists the differences from the recording.
func (r *recorder) verify(ctx context.Context, scenario *Scenario) error {
	for attempt := 1; ; attempt++ {
		err := r.compare(ctx, scenario)
		if err == nil || !scenario.Timing || attempt == maxTimingAttempts {
			return err
		}
	}
}

func (r *recorder) compare(ctx context.Context, scenario *Scenario) error {
	var report []error
	err := r.run(ctx, scenario, writesBeforeVerifying, func(p *player, i int, step *Step) error {
		expected := step.expected(r.etcd.version)
		seen, err := p.run(step, &expected)
		if err != nil {
			return err
		}
		if found := p.env.differences(expected, seen); len(found) > 0 {
			report = append(report, fmt.Errorf("%s%s", step.heading(i), strings.Join(found, "\n    ")))
		}
		return nil
	})
	return errors.Join(append(report, err)...)
}

// record runs a scenario, verifies the new recording on a second server, and saves it.
func (r *recorder) record(ctx context.Context, scenario *Scenario) error {
	outcomes := make([]Outcome, len(scenario.Steps))
	err := r.run(ctx, scenario, writesBeforeRecording, func(p *player, i int, step *Step) error {
		seen, err := p.run(step, nil)
		outcomes[i] = p.env.generalizeOutcome(seen)
		// Keep a recorded outcome that still matches, so that the file changes only where etcd's behavior does.
		for _, known := range []Outcome{step.Outcome, step.expected(r.etcd.version)} {
			if len(p.env.differences(known, seen)) == 0 {
				outcomes[i] = known
				break
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	scenario.setOutcomes(r.etcd, outcomes)
	if err := r.verify(ctx, scenario); err != nil {
		return fmt.Errorf("  not saved, because a second run got different responses:\n%w", err)
	}
	return scenario.save()
}

// run starts a new server, and calls onStep for each step until it returns an error.
func (r *recorder) run(ctx context.Context, scenario *Scenario, writes int, onStep func(*player, int, *Step) error) error {
	if scenario.Fresh {
		writes = 0
	}
	return r.etcd.serve(ctx, scenario, func(ctx context.Context, target string) error {
		p, err := newPlayer(ctx, target, r.methods)
		if err != nil {
			return err
		}
		defer p.connection.Close()
		if err := p.prepare(writes); err != nil {
			return fmt.Errorf("  failed to prepare the server: %w", err)
		}
		for i, step := range scenario.Steps {
			if err := onStep(p, i, step); err != nil {
				return fmt.Errorf("%s%w", step.heading(i), err)
			}
		}
		return nil
	})
}
