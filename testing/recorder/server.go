package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
)

const (
	// etcd listens on Unix sockets in its temporary directory, so it cannot be confused with another server. It
	// requires their names to look like host:port.
	clientSocket = "localhost:1"
	peerSocket   = "localhost:2"

	// The only scenario that needs periodic progress notifications. They would disturb the other scenarios.
	progressScenario = "watch-progress-notify"
)

// A binary is an etcd executable.
type binary struct {
	path    string
	version string // For example, 3.7.
	release string // For example, 3.7.4.
}

// findEtcd gets the executable from bin/real-etcd, which builds it if necessary.
func findEtcd(version string) (binary, error) {
	find := exec.Command(realEtcd, "--tool", "etcd", version)
	find.Stderr = os.Stderr
	for _, variable := range os.Environ() {
		// The script runs "etcd --version", which fails on an invalid ETCD_* variable.
		if !strings.HasPrefix(variable, "ETCD_") {
			find.Env = append(find.Env, variable)
		}
	}
	path, err := find.Output()
	if err != nil {
		return binary{}, fmt.Errorf("failed to find etcd %s: %w", version, err)
	}
	etcd := binary{path: strings.TrimSpace(string(path)), version: version}
	output, err := etcd.command(context.Background(), "--version").Output()
	release := regexp.MustCompile(`etcd Version: (\S+)`).FindSubmatch(output)
	if release == nil {
		return binary{}, errors.Join(fmt.Errorf("%s did not report its version", etcd.path), err)
	}
	etcd.release = string(release[1])
	return etcd, nil
}

// command omits the user's environment, because etcd reads its options and its HTTP proxy from there.
func (b binary) command(ctx context.Context, arguments ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, b.path, arguments...)
	command.Env = []string{"ETCD_UNSUPPORTED_ARCH=" + runtime.GOARCH} // Older versions need this on ARM.
	return command
}

// serve starts a new single-member cluster for the scenario, calls use with its gRPC target, and deletes the cluster.
// The context that use receives is cancelled if etcd exits.
func (b binary) serve(ctx context.Context, scenario *Scenario, use func(context.Context, string) error) error {
	dir, err := os.MkdirTemp("", "recorder")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	arguments := []string{
		"--listen-client-urls=unix://" + clientSocket, "--advertise-client-urls=unix://" + clientSocket,
		"--listen-peer-urls=unix://" + peerSocket, "--initial-advertise-peer-urls=unix://" + peerSocket,
		"--initial-cluster=default=unix://" + peerSocket,
		"--initial-cluster-token=" + filepath.Base(dir), // Gives each cluster and member a different ID.
	}
	if scenario.Name == progressScenario && compareVersions(b.version, "3.6") < 0 {
		arguments = append(arguments, "--experimental-watch-progress-notify-interval=500ms")
	} else if scenario.Name == progressScenario {
		arguments = append(arguments, "--watch-progress-notify-interval=500ms")
	}

	running, stop := context.WithCancel(ctx)
	defer stop()
	var log strings.Builder
	etcd := b.command(running, arguments...)
	etcd.Dir, etcd.Stderr = dir, &log
	if err := etcd.Start(); err != nil {
		return err
	}
	exit := make(chan error)
	go func() {
		err := etcd.Wait()
		stop()
		exit <- err
	}()
	err = use(running, "unix:"+filepath.Join(dir, clientSocket))
	hasExited := running.Err() != nil
	stop()
	if status := <-exit; hasExited {
		tail := log.String()[max(0, log.Len()-4000):]
		return errors.Join(err, fmt.Errorf("etcd exited (%v). Its log ends with:\n%s", status, tail))
	}
	return err
}
