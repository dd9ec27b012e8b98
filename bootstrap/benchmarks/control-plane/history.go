// The values and loads of the history's benchmark.

package main

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

var (
	states = strings.Fields("created paid packed shipped delivered returned")
	words  = strings.Fields("please leave the parcel at back door ring twice call before noon gift wrap fragile office")
)

func uuid(r *rand.Rand) string {
	s := fmt.Sprintf("%016x%016x", r.Uint64(), r.Uint64())
	return s[:8] + "-" + s[8:12] + "-4" + s[13:16] + "-a" + s[17:20] + "-" + s[20:]
}

// orderKey returns a key with a random name. Each namespace has 1,000 keys.
func orderKey(i int) []byte {
	return fmt.Appendf(nil, "%sns-%03d/%s", prefix, i/1000, uuid(rand.New(rand.NewPCG(uint64(i), 0))))
}

// order returns a JSON document of -size bytes, at least 400. Its status, updated_at and etag are new in each call. The
// seed decides the other fields.
func order(seed uint64) []byte {
	r := rand.New(rand.NewPCG(seed, 0))
	v := fmt.Appendf(make([]byte, 0, *size+16),
		`{"id":"%s","customer_id":"%s","created_at":"%s","status":"%s","updated_at":"%s","etag":"%016x%016x",`+
			`"currency":"EUR","address":{"country":"DE","postal_code":"%05d"},"items":[`,
		uuid(r), uuid(r), time.Unix(1_750_000_000+r.Int64N(30_000_000), 0).UTC().Format(time.RFC3339),
		states[rand.IntN(len(states))], time.Now().UTC().Format("2006-01-02T15:04:05.000000Z"),
		rand.Uint64(), rand.Uint64(), r.IntN(100_000))
	const headBytes, itemBytes = 335, 54 // the most that they take
	for range (*size - headBytes) / itemBytes {
		v = fmt.Appendf(v, `{"sku":"%010X","quantity":%d,"price_cents":%d},`,
			r.Int64N(1<<40), 1+r.IntN(9), 10_000+r.IntN(90_000))
	}
	v = append(v[:len(v)-1], `],"note":"`...)
	for len(v) < *size-2 {
		v = append(append(v, words[r.IntN(len(words))]...), ' ')
	}
	return append(v[:*size-2], `"}`...)
}

// bulk updates random keys, 100 different ones in each transaction.
func bulk(v []byte) {
	const puts = 100
	var begun atomic.Int64
	each(8, func(w int) {
		for begun.Add(puts) <= *updates && failed.Load() == 0 {
			txn, chosen := &pb.TxnRequest{}, make(map[int]bool, puts)
			for len(chosen) < min(puts, *keys) {
				if i := rand.IntN(*keys); !chosen[i] {
					chosen[i] = true
					txn.Success = append(txn.Success, put(i, v))
				}
			}
			t := time.Now()
			_, err := kv(w).Txn(ctx, txn)
			record(t, err)
		}
	})
}

// replay watches from a past revision until it has -updates events, and fails if a revision is left out.
func replay(events *atomic.Int64) error {
	stream, err := pb.NewWatchClient(conns[0]).Watch(ctx)
	if err != nil {
		return err
	}
	create := &pb.WatchCreateRequest{Key: []byte(prefix), RangeEnd: []byte(prefixEnd), StartRevision: *since}
	if err := stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}); err != nil {
		return err
	}
	for last := *since - 1; events.Load() < *updates; {
		r, err := stream.Recv()
		if err != nil || r.Canceled {
			return fmt.Errorf("watch ended: %v %v", err, r)
		}
		for _, event := range r.Events {
			if step := event.Kv.ModRevision - last; step != 0 && step != 1 {
				return fmt.Errorf("revision %d follows %d", event.Kv.ModRevision, last)
			}
			last = event.Kv.ModRevision
		}
		events.Add(int64(len(r.Events)))
	}
	return nil
}
