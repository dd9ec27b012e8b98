// The finite bursts of the overload benchmark. Nothing is retried, as in etcd's clients.

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

const (
	burstTimeout = 50 * time.Second
	burstUsers   = 100
	namespaces   = 200
)

// burst sends n requests at once.
func burst(n int, method string, request func(w int) any) {
	within, cancel := context.WithTimeout(ctx, burstTimeout)
	defer cancel()
	each(n, func(w int) { count(1, call(within, w, method, request(w))) })
}

func namespace(w int) string { return fmt.Sprintf("%sns-%03d", prefix, w%namespaces) }

func namespaceList(w int) any {
	return &pb.RangeRequest{Key: []byte(namespace(w) + "/"), RangeEnd: []byte(namespace(w) + "0")}
}

// burstOfJSON puts large values through the JSON gateway, each on its own connection.
func burstOfJSON() {
	*size = 500_000
	encoded := must(json.Marshal(value()))
	endpoints := strings.Split(*at, ",")
	client := &http.Client{Timeout: burstTimeout, Transport: &http.Transport{DialContext: dialer.DialContext}}
	each(200, func(w int) {
		key := must(json.Marshal(fmt.Appendf(nil, "/greedy/json/%d", w)))
		body := bytes.NewReader(fmt.Appendf(nil, `{"key":%s,"value":%s}`, key, encoded))
		response, err := client.Post("http://"+endpoints[w%len(endpoints)]+"/v3/kv/put", "application/json", body)
		if err == nil {
			defer response.Body.Close()
			if text, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
				err = errors.New(string(text))
			}
		}
		count(1, err)
	})
}

// burstOfWatches opens 1,000 watches from the first revision, and ends when each has the keys of its namespace.
func burstOfWatches() {
	const watches = 1000
	within, cancel := context.WithTimeout(ctx, burstTimeout)
	defer cancel()
	for w := range conns {
		go func() {
			stream := must(pb.NewWatchClient(conns[w]).Watch(within, raw))
			go func() {
				for i := w; i < watches; i += len(conns) {
					stream.Send(watchOf(namespace(i), 2)) // RecvMsg reports errors
				}
			}()
			for stream.RecvMsg(countEvents) == nil {
			}
		}()
	}
	for useful.Load() < int64(watches*(*keys/namespaces)) && failed.Load() == 0 {
		if err := within.Err(); err != nil {
			count(0, err)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

func burstUser(w int) *pb.AuthenticateRequest {
	return &pb.AuthenticateRequest{Name: fmt.Sprint("burst", w), Password: fmt.Sprint("password of ", w)}
}

func addBurstUsers() {
	each(4, func(first int) {
		for w := first; w < burstUsers; w += 4 {
			user := burstUser(w)
			request := &pb.AuthUserAddRequest{Name: user.Name, Password: user.Password}
			pb.NewAuthClient(conns[w%len(conns)]).UserAdd(ctx, request) // the logins show a failure
		}
	})
}
