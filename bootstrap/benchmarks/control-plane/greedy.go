// The greedy client of the overload benchmark.

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// progress is what the greedy process has achieved so far.
type progress struct {
	Useful, Sent, Failed      int64
	Seconds                   float64
	Why                       any
	LostLeases, RenewalMillis int64
}

var useful, sent atomic.Int64

// The greedy client of each case has its own address, from 127.0.0.10 on.
var cases = []struct {
	name string
	run  func()
}{
	{"none", func() { select {} }},
	{"lists", func() {
		flood(200, "KV/Range", func(int) any { return &pb.RangeRequest{Key: []byte(prefix), RangeEnd: []byte(prefixEnd)} })
	}},
	{"large-puts", func() { floodPuts(*workers, 1_000_000) }},
	{"small-puts", func() { floodPuts(5000, 100) }},
	{"watches", func() { floodWatches(func(int) string { return "/registry/pods" }) }},
	{"narrow-watches", func() { floodWatches(func(i int) string { return fmt.Sprintf("%sns-%03d", prefix, i%200) }) }},
	{"logins", func() {
		flood(200, "Auth/Authenticate", func(int) any {
			names := []string{root.Name, fmt.Sprint("user", rand.Uint32())}
			return &pb.AuthenticateRequest{Name: names[rand.IntN(2)], Password: fmt.Sprint(rand.Uint64())}
		})
	}},
	{"deletion", func() {
		r, err := kv(0).DeleteRange(ctx, &pb.DeleteRangeRequest{Key: []byte(prefix), RangeEnd: []byte(prefixEnd)})
		count(r.GetDeleted(), err)
	}},
	{"tenfold", offerTransactions},
	{"burst-large-puts", func() { burst(300, "KV/Put", puts(300, 400_000)) }},
	{"burst-small-puts", func() { burst(10_000, "KV/Put", puts(10_000, 100)) }},
	{"burst-json-puts", burstOfJSON},
	{"burst-lists", func() { burst(200, "KV/Range", namespaceList) }},
	{"burst-watches", burstOfWatches},
	{"burst-logins", func() { burst(burstUsers, "Auth/Authenticate", func(w int) any { return burstUser(w) }) }},
}

// rawCodec leaves the CPU to the servers: it sends bytes as they are, and decodes no response.
type rawCodec struct{}

func (rawCodec) Name() string { return "proto" }

func (rawCodec) Marshal(message any) (mem.BufferSlice, error) {
	encoded, isEncoded := message.([]byte)
	if !isEncoded {
		encoded = must(proto.Marshal(message.(proto.Message)))
	}
	return mem.BufferSlice{mem.SliceBuffer(encoded)}, nil
}

func (rawCodec) Unmarshal(response mem.BufferSlice, into any) error {
	if visit, isWanted := into.(func([]byte)); isWanted {
		whole := response.MaterializeToBuffer(mem.DefaultBufferPool())
		defer whole.Free()
		visit(whole.ReadOnlyData())
	}
	return nil
}

var raw = grpc.ForceCodecV2(rawCodec{})

func call(within context.Context, w int, method string, request any) error {
	return conns[w%len(conns)].Invoke(within, "/etcdserverpb."+method, request, nil, raw)
}

func count(work int64, err error) {
	if err == nil {
		useful.Add(work)
	} else {
		failed.Add(1)
		why.Store(err.Error())
	}
}

// flood keeps n requests under way. After an error, it pauses as long as etcd's client does.
func flood(n int, method string, request func(w int) any) {
	each(n, func(w int) {
		for {
			err := call(ctx, w, method, request(w))
			if *greed == "logins" && status.Code(err) == codes.InvalidArgument {
				err = nil // the server has checked the guess
			}
			if count(1, err); err != nil {
				time.Sleep(25 * time.Millisecond)
			}
		}
	})
}

func floodPuts(n, bytes int) { flood(n, "KV/Put", puts(n, bytes)) }

func puts(n, bytes int) func(w int) any {
	*size = bytes
	requests := make([][]byte, n)
	for w := range requests {
		requests[w] = must(proto.Marshal(&pb.PutRequest{Key: fmt.Appendf(nil, "/greedy/%d/%d", bytes, w), Value: value()}))
	}
	return func(w int) any { return requests[w] }
}

// floodWatches opens 10,000 watches from random revisions in the first half of the fill, and counts their events.
func floodWatches(folder func(i int) string) {
	each(len(conns), func(w int) {
		stream := must(pb.NewWatchClient(conns[w]).Watch(ctx, raw))
		go func() {
			for i := w; i < 10_000; i += len(conns) {
				stream.Send(watchOf(folder(i), 2+rand.Int64N(int64(*keys/200+1)))) // RecvMsg reports errors
			}
		}()
		var err error
		for err == nil {
			err = stream.RecvMsg(countEvents)
		}
		count(0, err)
	})
}

func watchOf(folder string, revision int64) *pb.WatchRequest {
	create := &pb.WatchCreateRequest{Key: []byte(folder + "/"), RangeEnd: []byte(folder + "0"), StartRevision: revision}
	return &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}
}

func countEvents(response []byte) {
	const canceledField, eventField = 4, 11
	for len(response) > 0 {
		field, _, length := protowire.ConsumeField(response)
		switch field {
		case eventField:
			count(1, nil)
		case canceledField:
			count(0, errWatchEnded)
		}
		response = response[length:]
	}
}

// transactions returns encoded transactions of 100 small puts, which cost a server far more than the client.
var transactions = sync.OnceValue(func() (all [100][]byte) {
	for n := range all {
		txn := &pb.TxnRequest{}
		for i := range 100 {
			one := &pb.PutRequest{Key: fmt.Appendf(nil, "/greedy/txn/%d/%d", i, n), Value: []byte("a small value")}
			txn.Success = append(txn.Success, &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: one}})
		}
		all[n] = must(proto.Marshal(txn))
	}
	return all
})

func transact(w int) error {
	within, cancel := context.WithTimeout(ctx, usefulFor)
	defer cancel()
	return call(within, w, "KV/Txn", transactions()[rand.IntN(100)])
}

// closedRate returns the transactions a second of clients that wait for each response.
func closedRate(clients int, length time.Duration) float64 {
	var done atomic.Int64
	start := time.Now()
	each(clients, func(w int) {
		for time.Since(start) < length {
			if transact(w) == nil {
				done.Add(1)
			}
		}
	})
	return float64(done.Load()) / time.Since(start).Seconds()
}

// peakRate finds the best number of clients. It measures them for as long as the overload, so that both include snapshots.
func peakRate() float64 {
	best, peak := 32, 0.0
	for _, clients := range []int{32, 8, 128, 32} {
		if got := closedRate(clients, duration()/12); got > peak {
			best, peak = clients, got
		}
	}
	return closedRate(best, duration()*3/4)
}

// greedy runs a case and prints its progress. It ends with the case, or when nobody reads that output.
func greedy() {
	if *ownLeases {
		for _, conn := range conns {
			keepLease(conn)
		}
	}
	start, done := time.Now(), make(chan bool)
	go func() {
		cases[caseNumber()].run()
		done <- true
	}()
	if *greed == "tenfold" { // the queues are empty at first, which would flatter the server
		time.Sleep(duration() / 4)
		start = time.Now()
		useful.Store(0)
		sent.Store(0)
	}
	for isDone := false; !isDone; {
		select {
		case isDone = <-done:
		case <-time.After(100 * time.Millisecond):
		}
		json.NewEncoder(os.Stdout).Encode(progress{useful.Load(), sent.Load(), failed.Load(), time.Since(start).Seconds(), why.Load(),
			lostLeases.Load(), renewalMillis.Load()})
	}
}
