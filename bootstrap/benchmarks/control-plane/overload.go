// The quiet client of the overload benchmark. It starts the greedy one as another process.

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/metadata"
)

const (
	timeout = 5 * time.Second       // of the quiet client's requests
	slow    = 50 * time.Millisecond // a longer request is not normal
	calm    = 2 * time.Second       // so long without a slow request is normal
)

var (
	greed = flag.String("case", "none", "what the greedy client does")
	top   = flag.String("top", "", "`URL` of a node's HTTP port, to ask for the costliest client")
	pids  = flag.String("pids", "", "the nodes' processes; one that takes a fifth of the machine's memory is killed")

	recoveryMax = flag.Duration("recovery", 10*time.Second, "the longest wait for normal latencies after the greedy client")

	root          = &pb.AuthenticateRequest{Name: "root", Password: "password of the benchmark"}
	errWatchEnded = errors.New("the server has ended a watch")
)

func must[T any](result T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return result
}

func duration() time.Duration { return time.Duration(*seconds * float64(time.Second)) }

func caseNumber() int {
	var names []string
	for _, one := range cases {
		names = append(names, one.name)
	}
	if !slices.Contains(names, *greed) {
		log.Fatalf("-case is one of %v, not %q", names, *greed)
	}
	return slices.Index(names, *greed)
}

func greedyAddress() string { return fmt.Sprint("127.0.0.", 10+caseNumber()) }

// A sample is a request, from its planned time on. The end is zero while it is under way.
type sample struct {
	kind     string
	due, end time.Time
	err      error
}

type quietClient struct {
	nodes      int
	lostLeases sync.Map
	isOver     atomic.Bool
	running    sync.WaitGroup
	mutex      sync.Mutex
	samples    []*sample
	term       uint64
}

// pace sends requests to the nodes in turn, whether or not the earlier ones have ended.
func (q *quietClient) pace(kind string, interval time.Duration, request func(within context.Context, node int) error) {
	q.running.Go(func() {
		for n, due := 0, time.Now(); !q.isOver.Load(); n, due = n+1, due.Add(interval) {
			time.Sleep(time.Until(due))
			one := &sample{kind: kind, due: due}
			q.mutex.Lock()
			q.samples = append(q.samples, one)
			q.mutex.Unlock()
			q.running.Go(func() {
				within, cancel := context.WithDeadline(ctx, one.due.Add(timeout))
				defer cancel()
				err := request(within, n%q.nodes)
				q.mutex.Lock()
				defer q.mutex.Unlock()
				one.end, one.err = time.Now(), err
			})
		}
	})
	time.Sleep(10 * time.Millisecond) // the kinds do not fall together
}

var usualKinds = []string{"get", "put", "renew"}

// start begins the usual requests, and returns the term before them.
func (q *quietClient) start() (term uint64) {
	const interval = 30 * time.Millisecond
	var leases []int64
	for node := range q.nodes {
		lease := must(pb.NewLeaseClient(conns[node]).LeaseGrant(ctx, &pb.LeaseGrantRequest{TTL: 5}))
		leases, term = append(leases, lease.ID), lease.Header.RaftTerm
	}
	q.term = term
	q.pace("get", interval, func(within context.Context, node int) error {
		r, err := kv(node).Range(within, &pb.RangeRequest{Key: []byte("/quiet/key")})
		q.mutex.Lock()
		defer q.mutex.Unlock()
		q.term = max(q.term, r.GetHeader().GetRaftTerm())
		return err
	})
	q.pace("put", interval, func(within context.Context, node int) error {
		_, err := kv(node).Put(within, &pb.PutRequest{Key: []byte("/quiet/key"), Value: value()})
		return err
	})
	q.pace("renew", interval, func(within context.Context, node int) error {
		stream, err := pb.NewLeaseClient(conns[node]).LeaseKeepAlive(within)
		if err != nil {
			return err
		}
		stream.Send(&pb.LeaseKeepAliveRequest{ID: leases[node]}) // Recv reports errors
		r, err := stream.Recv()
		if err == nil && r.TTL <= 0 {
			q.lostLeases.Store(node, true)
		}
		return err
	})
	return term
}

// compete adds requests that need the same resources as those of the greedy client.
func (q *quietClient) compete() {
	const interval = 500 * time.Millisecond
	switch *greed {
	case "watches", "narrow-watches":
		q.pace("watch", interval, func(within context.Context, node int) error {
			return awaitEvents(within, node, watchOf("/quiet", 0), 1)
		})
		q.pace("catch_up", interval, func(within context.Context, node int) error {
			return awaitEvents(within, node, watchOf("/registry/pods", int64(2+*keys/400)), min(*keys, 1000))
		})
	case "logins":
		q.pace("login", 2*interval, func(within context.Context, node int) error {
			_, err := pb.NewAuthClient(conns[node]).Authenticate(within, root)
			return err
		})
	}
}

// awaitEvents opens a watch. For one that begins at the present, it also causes the event.
func awaitEvents(within context.Context, node int, request *pb.WatchRequest, events int) error {
	stream, err := pb.NewWatchClient(conns[node]).Watch(within)
	if err != nil {
		return err
	}
	stream.Send(request) // Recv reports errors
	for events > 0 {
		r, err := stream.Recv()
		if err != nil {
			return err
		}
		if r.Canceled {
			return errWatchEnded
		}
		if r.Created && request.GetCreateRequest().StartRevision == 0 {
			if _, err := kv(node).Put(within, &pb.PutRequest{Key: []byte("/quiet/watched")}); err != nil {
				return err
			}
		}
		events -= len(r.Events)
	}
	return nil
}

// normalSince returns the start of the first calm time after the greedy client, as far as it is known now.
func (q *quietClient) normalSince(gone time.Time) time.Time {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	normal := gone
	for _, one := range q.samples {
		end := one.end
		if end.IsZero() {
			end = time.Now()
		}
		isBad := slices.Contains(usualKinds, one.kind) && (one.err != nil || end.Sub(one.due) > slow)
		if isBad && end.After(normal) && one.due.Sub(normal) < calm {
			normal = end
		}
	}
	return normal
}

// report adds the figures of the requests. A failed one counts as long as the timeout.
func (q *quietClient) report(result map[string]any, until time.Time) {
	millis, failures, lost := map[string][]float64{}, 0, 0
	for _, one := range q.samples {
		took := one.end.Sub(one.due)
		if one.err != nil {
			took, result["why"] = timeout, one.kind+": "+one.err.Error()
			failures++
		}
		if one.due.Before(until) {
			ms := float64(took.Microseconds()) / 1000
			millis[one.kind+"_"] = append(millis[one.kind+"_"], ms)
			if slices.Contains(usualKinds, one.kind) {
				millis[""] = append(millis[""], ms)
			}
		}
	}
	for kind, all := range millis {
		slices.Sort(all)
		result[kind+"p50"], result[kind+"max"] = all[len(all)/2], all[len(all)-1]
	}
	for range q.lostLeases.Range {
		lost++
	}
	result["p99"], result["failed"], result["lost_leases"] = millis[""][len(millis[""])*99/100], failures, lost
}

// enableAuth makes all further requests those of root, and returns the token.
func enableAuth() string {
	auth := pb.NewAuthClient(conns[0])
	auth.UserAdd(ctx, &pb.AuthUserAddRequest{Name: root.Name, Password: root.Password}) // the user may exist already
	must(auth.UserGrantRole(ctx, &pb.AuthUserGrantRoleRequest{User: root.Name, Role: "root"}))
	must(auth.AuthEnable(ctx, &pb.AuthEnableRequest{}))
	var token string
	for _, conn := range conns { // each node's first check is slow
		token = must(pb.NewAuthClient(conn).Authenticate(ctx, root)).Token
	}
	ctx = metadata.AppendToOutgoingContext(ctx, "token", token)
	return token
}

// checkTop fails unless the greedy client is the first one in the report of the load.
func checkTop(token string) error {
	request := must(http.NewRequest("GET", *top+"/admin/top", nil))
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := (&http.Client{Timeout: timeout}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	var report struct{ Clients []struct{ Address string } }
	err = json.NewDecoder(response.Body).Decode(&report)
	if err == nil && (len(report.Clients) == 0 || report.Clients[0].Address != greedyAddress()) {
		return fmt.Errorf("%s, with the clients %v", response.Status, report.Clients)
	}
	return err
}

// kilobytes returns a figure of a file in /proc, or 0 if the process has ended.
func kilobytes(file, name string) (figure int) {
	text, _ := os.ReadFile("/proc/" + file)
	_, rest, _ := strings.Cut(string(text), name+":")
	fmt.Sscan(rest, &figure)
	return figure
}

// guardMemory acts as a container's limit would, and returns the number of dead nodes.
func guardMemory(greedy *os.Process) (dead int) {
	total := kilobytes("meminfo", "MemTotal")
	if kilobytes("meminfo", "MemAvailable") < total/10 {
		greedy.Kill()
	}
	for _, pid := range strings.Fields(*pids) {
		if used := kilobytes(pid+"/status", "RssAnon"); used == 0 {
			dead++
		} else if used > total/5 {
			syscall.Kill(must(strconv.Atoi(pid)), syscall.SIGKILL)
		}
	}
	return dead
}

// overload runs one case, and prints its figures.
func overload(nodes int) {
	result, token, peak := map[string]any{"address": greedyAddress()}, "", 0.0
	switch *greed {
	case "logins", "burst-logins":
		if *greed == "burst-logins" {
			addBurstUsers()
		}
		token = enableAuth()
		defer func() { must(pb.NewAuthClient(conns[0]).AuthDisable(ctx, &pb.AuthDisableRequest{})) }()
	case "tenfold":
		beside := &quietClient{nodes: nodes} // its work takes CPU time during the overload, too
		beside.start()
		peak = max(1, peakRate())
		beside.isOver.Store(true)
	}
	q := &quietClient{nodes: nodes}
	term := q.start()
	q.compete()

	child := exec.Command(must(os.Executable()), append(os.Args[1:], "-do=greedy", fmt.Sprint("-rate=", int(10*peak)))...)
	child.Stderr = os.Stderr
	output := json.NewDecoder(must(child.StdoutPipe()))
	start := must(time.Now(), child.Start())
	if *greed == "deletion" || strings.HasPrefix(*greed, "burst-") { // it ends by itself
		time.AfterFunc(time.Minute, func() { child.Process.Kill() })
	} else {
		time.AfterFunc(duration(), func() { child.Process.Kill() })
	}
	go func() {
		for range time.Tick(100 * time.Millisecond) {
			guardMemory(child.Process)
		}
	}()
	q.running.Go(func() {
		for *top != "" && *greed != "none" && result["top"] == nil && !q.isOver.Load() {
			time.Sleep(500 * time.Millisecond)
			if err := checkTop(token); err == nil {
				result["top"], result["top_why"] = time.Since(start).Seconds(), nil
			} else {
				result["top_why"] = err.Error()
			}
		}
	})
	var work progress
	for output.Decode(&work) == nil {
	}
	if err := child.Wait(); child.ProcessState.ExitCode() > 0 || work.Seconds == 0 {
		log.Panic("the greedy client has failed: ", err)
	}

	gone, normal := time.Now(), time.Now()
	for time.Since(start) < duration() || (time.Since(normal) < calm && normal.Sub(gone) < *recoveryMax) {
		time.Sleep(100 * time.Millisecond)
		normal = q.normalSince(gone)
	}
	q.isOver.Store(true)
	q.running.Wait()
	q.report(result, start.Add(max(duration(), gone.Sub(start))))
	if normal.Sub(gone) < *recoveryMax {
		result["recovery"] = normal.Sub(gone).Seconds()
	}
	if peak > 0 {
		result["peak"], result["offered"] = peak, float64(work.Sent)/work.Seconds
	}
	result["elections"], result["dead_nodes"], result["seconds"] = q.term-term, guardMemory(child.Process), gone.Sub(start).Seconds()
	result["rate"], result["greedy_failed"], result["greedy_why"] = float64(work.Useful)/work.Seconds, work.Failed, work.Why
	result["greedy_seconds"] = work.Seconds
	result["greedy_lost_leases"], result["greedy_renewal_max"] = work.LostLeases, work.RenewalMillis
	json.NewEncoder(os.Stdout).Encode(result)
}
