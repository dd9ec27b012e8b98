// The open loop of the overload benchmark. It writes HTTP/2 itself: at ten times the capacity, gRPC's client would
// take a third of the machine from the servers, and still fall behind its own deadlines.

package main

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

const (
	usefulFor   = time.Second // the deadline of a transaction
	offerEvery  = 2 * time.Millisecond
	firstCredit = 65_535 // of flow control, by HTTP/2
)

var errLate = errors.New("no response within the deadline")

// An offeringConn sends transactions without waiting for responses, as far as flow control allows.
type offeringConn struct {
	mutex    sync.Mutex
	out      *bufio.Writer
	frames   *http2.Framer
	block    bytes.Buffer
	headers  *hpack.Encoder
	credit   int
	unsent   []time.Time          // the deadlines
	underWay map[uint32]time.Time // the deadlines, by stream
	oldest   uint32
	next     uint32
}

func dialOffering(address string) *offeringConn {
	socket := must(dialer.Dial("tcp", address))
	c := &offeringConn{out: bufio.NewWriterSize(socket, 1<<17), credit: firstCredit, underWay: map[uint32]time.Time{}, oldest: 1, next: 1}
	c.headers = hpack.NewEncoder(&c.block)
	c.frames = http2.NewFramer(c.out, bufio.NewReaderSize(socket, 1<<16))
	c.frames.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	c.out.WriteString(http2.ClientPreface) // Flush reports the errors of all writes
	c.frames.WriteSettings()
	c.frames.WriteWindowUpdate(0, 1<<30) // for all responses of a run
	go func() {
		for {
			c.receive(must(c.frames.ReadFrame()))
		}
	}()
	return c
}

func (c *offeringConn) receive(frame http2.Frame) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	switch f := frame.(type) {
	case *http2.SettingsFrame:
		if !f.IsAck() {
			c.frames.WriteSettingsAck()
		}
	case *http2.PingFrame:
		c.frames.WritePing(true, f.Data)
	case *http2.WindowUpdateFrame:
		if f.StreamID == 0 {
			c.credit += int(f.Increment)
		}
	case *http2.RSTStreamFrame:
		c.end(f.StreamID, errLate)
	case *http2.MetaHeadersFrame:
		for _, field := range f.Fields {
			if field.Name == "grpc-status" && field.Value == "0" {
				c.end(f.StreamID, nil)
			} else if field.Name == "grpc-message" {
				c.end(f.StreamID, errors.New(field.Value))
			}
		}
	}
}

func (c *offeringConn) end(stream uint32, err error) {
	if deadline, isOpen := c.underWay[stream]; isOpen {
		delete(c.underWay, stream)
		if err == nil && time.Now().After(deadline) {
			err = errLate
		}
		count(1, err)
	}
}

// offer cancels the late transactions, and sends the waiting ones.
func (c *offeringConn) offer(messages [][]byte) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	now := time.Now()
	for ; c.oldest < c.next && c.underWay[c.oldest].Before(now); c.oldest += 2 {
		if _, isOpen := c.underWay[c.oldest]; isOpen {
			c.frames.WriteRSTStream(c.oldest, http2.ErrCodeCancel)
			c.end(c.oldest, errLate)
		}
	}
	for ; len(c.unsent) > 0; c.unsent = c.unsent[1:] {
		message, left := messages[rand.IntN(len(messages))], c.unsent[0].Sub(now)
		if left <= 0 {
			count(1, errLate)
		} else if len(message) <= c.credit {
			c.underWay[c.next] = c.unsent[0]
			c.send(message, left)
		} else {
			break
		}
	}
	return c.out.Flush()
}

func (c *offeringConn) send(message []byte, left time.Duration) {
	c.block.Reset()
	for _, field := range [][2]string{
		{":method", "POST"}, {":scheme", "http"}, {":path", "/etcdserverpb.KV/Txn"}, {":authority", "localhost"},
		{"content-type", "application/grpc"}, {"te", "trailers"}, {"grpc-timeout", fmt.Sprint(left.Milliseconds()+1, "m")},
	} {
		c.headers.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]})
	}
	c.frames.WriteHeaders(http2.HeadersFrameParam{StreamID: c.next, BlockFragment: c.block.Bytes(), EndHeaders: true})
	c.frames.WriteData(c.next, true, message)
	c.credit -= len(message)
	c.next += 2
	sent.Add(1)
}

// offerTransactions sends -rate transactions a second, whether or not responses come.
func offerTransactions() {
	var messages [][]byte
	for _, txn := range transactions() {
		messages = append(messages, append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(txn))), txn...))
	}
	endpoints, start := strings.Split(*at, ","), time.Now()
	interval := time.Duration(len(endpoints)) * time.Second / time.Duration(*rate)
	each(len(endpoints), func(node int) {
		c, due := dialOffering(endpoints[node]), start
		for now := range time.Tick(offerEvery) {
			for ; due.Before(now); due = due.Add(interval) {
				c.unsent = append(c.unsent, due.Add(usefulFor))
			}
			must(0, c.offer(messages))
		}
	})
}
