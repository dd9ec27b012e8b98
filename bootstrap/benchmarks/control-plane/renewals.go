// The leases that the greedy client keeps on its own connections. A proxy may hold them up behind its large requests.

package main

import (
	"flag"
	"strings"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

var (
	ownLeases = flag.Bool("own-leases", false, "the greedy client renews a lease of 5 s on each of its connections")

	lostLeases    atomic.Int64
	renewalMillis atomic.Int64 // of the slowest renewal, which may still be under way
)

// keepLease grants a lease, and then renews it on one stream for as long as the process runs.
func keepLease(conn *grpc.ClientConn) {
	leases, asOwner := pb.NewLeaseClient(conn), ctx
	if strings.HasSuffix(*greed, "logins") {
		asOwner = metadata.AppendToOutgoingContext(ctx, "token", must(pb.NewAuthClient(conn).Authenticate(ctx, root)).Token)
	}
	lease := must(leases.LeaseGrant(asOwner, &pb.LeaseGrantRequest{TTL: 5}))
	stream := must(leases.LeaseKeepAlive(asOwner))
	go func() {
		for renew(stream, lease.ID) {
			time.Sleep(100 * time.Millisecond)
		}
		lostLeases.Add(1)
	}()
}

// renew returns whether the lease still lives.
func renew(stream pb.Lease_LeaseKeepAliveClient, id int64) bool {
	start, lives := time.Now(), make(chan bool)
	go func() {
		stream.Send(&pb.LeaseKeepAliveRequest{ID: id}) // Recv reports errors
		r, err := stream.Recv()
		lives <- err == nil && r.TTL > 0
	}()
	for {
		select {
		case result := <-lives:
			noteRenewal(start)
			return result
		case <-time.After(100 * time.Millisecond):
			noteRenewal(start)
		}
	}
}

func noteRenewal(start time.Time) {
	took := time.Since(start).Milliseconds()
	for old := renewalMillis.Load(); took > old && !renewalMillis.CompareAndSwap(old, took); {
		old = renewalMillis.Load()
	}
}
