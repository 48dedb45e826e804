package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const longestMessage = 160

var outMu sync.Mutex

func now() int64 { return time.Now().UnixMicro() }

// printResult writes a line at once: WHAT START END OUTCOME KEY VALUE MESSAGE.
func printResult(what string, start int64, outcome, key string, value any, err error) {
	message := "-"
	if err != nil {
		message = strings.Join(strings.Fields(err.Error()), "_")
		message = message[:min(len(message), longestMessage)]
	}
	outMu.Lock()
	defer outMu.Unlock()
	fmt.Fprintf(os.Stdout, "%s %d %d %s %s %v %s\n", what, start, now(), outcome, key, value, message)
}

// writeOutcome tells whether a write was applied. clientv3 does not say it. It was not if the server has refused it.
func writeOutcome(err error) string {
	if err == nil {
		return "ok"
	}
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return "unknown"
	}
	if strings.Contains(err.Error(), "no leader") {
		return "failed"
	}
	code := status.Code(err)
	var coded interface{ Code() codes.Code }
	if errors.As(err, &coded) {
		code = coded.Code()
	}
	switch code {
	case codes.DeadlineExceeded, codes.Canceled, codes.Unavailable, codes.Internal, codes.Unknown:
		return "unknown"
	}
	return "failed"
}
