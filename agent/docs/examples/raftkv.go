// Follows a RaftKV prefix or holds a lock. Go 1.19 or later; see README.md.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

func send(ctx context.Context, method, address, token, body string, header ...string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	if len(header) == 2 {
		request.Header.Set(header[0], header[1])
	}
	return http.DefaultClient.Do(request)
}

// ---- Follow a prefix

type Change struct {
	Op, Key, Encoding string
	KeyEncoding       string  `json:"key_encoding"`
	Value             *string // nil if the value was omitted
	Revision          int64
}

// Follow reports each key's latest put event, at the start and after each change. It returns when ctx is done,
// or after an error that retrying on another node cannot fix.
func Follow(ctx context.Context, nodes []string, token, prefix string, show func(map[string]Change)) error {
	content, query := map[string]Change{}, url.Values{"prefix": {prefix}, "initial": {"true"}}
	stream := func(node string) error {
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		silence := time.AfterFunc(30*time.Second, stop)
		defer silence.Stop()
		answer, err := send(ctx, "GET", node+"/watch?"+query.Encode(), token, "")
		if err != nil {
			return nil
		}
		defer answer.Body.Close()
		if status := answer.StatusCode; status == 400 || status == 401 || status == 403 || status == 413 {
			reason, _ := io.ReadAll(answer.Body)
			return errors.New(string(reason))
		}
		changes, reset := []Change{}, false // buffered since the last bookmark
		for lines := json.NewDecoder(answer.Body); answer.StatusCode == 200; silence.Reset(30 * time.Second) {
			var line struct {
				Revision json.Number
				Changes  []Change
				Reset    bool
				End      string
			}
			if lines.Decode(&line) != nil || line.End != "" {
				break
			}
			if line.Reset {
				changes, reset = nil, true
			}
			changes = append(changes, line.Changes...)
			if line.Revision == "" {
				continue
			}
			if reset {
				content = map[string]Change{}
			}
			for _, change := range changes {
				key := change.Key
				if change.KeyEncoding != "" {
					key = "base64:" + key
				}
				if change.Op == "put" {
					content[key] = change
				} else {
					delete(content, key)
				}
			}
			if reset || len(changes) > 0 {
				show(content)
			}
			query.Set("after", line.Revision.String())
			changes, reset = nil, false
		}
		return nil
	}
	for turn := 0; ctx.Err() == nil; turn++ {
		if err := stream(nodes[turn%len(nodes)]); err != nil {
			return err
		}
		time.Sleep(250 * time.Millisecond)
	}
	return ctx.Err()
}

// ---- Hold a lock

type Lock struct {
	Nodes      []string
	Token, Key string
	TTL        time.Duration
	Fence      int64 // the fencing token, set before the work begins

	session string
	renewed atomic.Pointer[time.Time]
	turn    atomic.Int64
	taken   atomic.Bool
	over    atomic.Bool
}

type answer struct {
	status int // 0 means no response
	header http.Header
	body   []byte
	sent   time.Time
}

// Hold runs the work while holding the lock. Canceling ctx stops the wait for the lock. Call only once per Lock.
func (l *Lock) Hold(ctx context.Context, value string, work func(*Lock) error) error {
	opened, err := l.insist(ctx, "POST", fmt.Sprintf("/sessions?ttl=%dms", l.TTL.Milliseconds()))
	if err != nil {
		return err
	}
	var fields struct{ Session string }
	if err = json.Unmarshal(opened.body, &fields); err != nil {
		return err
	}
	l.session = fields.Session
	l.renewed.Store(&opened.sent)
	go l.renew()
	defer l.release()
	if l.Fence, err = l.take(ctx, value); err != nil {
		return err
	}
	l.taken.Store(true)
	return work(l)
}

// Left returns how much longer the lock is guaranteed to be held, with a margin of 10% of the TTL.
func (l *Lock) Left() time.Duration {
	if l.over.Load() {
		return 0
	}
	return l.TTL*9/10 - time.Since(*l.renewed.Load())
}

// Put writes only if the lock is still held. Stop working after an error.
func (l *Lock) Put(key, value string) error {
	batch, _ := json.Marshal(map[string][]map[string]any{
		"conditions": {{"key": l.Key, "revision": l.Fence}},
		"operations": {{"op": "put", "key": key, "value": value}},
	})
	for left := l.Left(); left > 0; left = l.Left() {
		got, err := l.call(context.Background(), left, "POST", "/batch", string(batch), "Content-Type", "application/json")
		if err != nil || got.status == 200 {
			return err
		}
		if got.status != 429 && got.status != 503 { // only these are safe to retry: the write was not applied
			l.over.Store(true)
		}
	}
	return errors.New("the lock is lost, or the outcome of a write is unknown")
}

func (l *Lock) take(ctx context.Context, value string) (int64, error) {
	path := "/keys/" + url.PathEscape(l.Key)
	wait := l.TTL
	if wait > 25*time.Second { // proxies time out longer requests
		wait = 25 * time.Second
	}
	waiting := fmt.Sprintf("%s?session=%s&wait=%dms", path, l.session, wait.Milliseconds())
	for {
		got, err := l.call(ctx, wait, "PUT", waiting, value, "If-None-Match", "*")
		if err == nil && got.status != 201 { // an attempt whose response was lost may have acquired the lock
			got, err = l.insist(ctx, "GET", path)
		}
		if err != nil {
			return 0, err
		}
		if got.status == 201 || got.header.Get("X-Raftkv-Session") == l.session {
			return strconv.ParseInt(strings.Trim(got.header.Get("ETag"), `"`), 10, 64)
		}
	}
}

func (l *Lock) renew() {
	for time.Sleep(l.TTL/3 - time.Since(*l.renewed.Load())); !l.over.Load(); {
		got, err := l.call(context.Background(), 0, "PUT", "/sessions?session="+l.session, "")
		if err != nil { // SESSION_LOST
			l.over.Store(true)
		} else if got.status == 200 && (!l.taken.Load() || l.stillHeld()) {
			l.renewed.Store(&got.sent)
			time.Sleep(l.TTL/3 - time.Since(got.sent))
		}
	}
}

// Checks the lock's key, which can be deleted, overwritten or lost in a restore while the session is valid.
func (l *Lock) stillHeld() bool {
	got, err := l.call(context.Background(), 0, "GET", "/keys/"+url.PathEscape(l.Key), "")
	if err != nil || got.status == 404 || got.status == 200 && got.header.Get("ETag") != fmt.Sprintf(`"%d"`, l.Fence) {
		l.over.Store(true)
	}
	return got.status == 200 && !l.over.Load()
}

func (l *Lock) release() {
	l.over.Store(true)
	for range l.Nodes { // if no node is reachable, the session expires
		if got, err := l.call(context.Background(), 0, "DELETE", "/sessions?session="+l.session, ""); err != nil || got.status == 204 {
			return
		}
	}
}

func (l *Lock) insist(ctx context.Context, method, path string) (answer, error) {
	for {
		if got, err := l.call(ctx, 0, method, path, ""); err != nil || got.status/100 == 2 || got.status == 404 {
			return got, err
		}
	}
}

// Sends one request, and switches nodes if this node is unavailable. A returned error is not retryable.
func (l *Lock) call(ctx context.Context, wait time.Duration, method, path, body string, header ...string) (answer, error) {
	turn, got := l.turn.Load(), answer{sent: time.Now()}
	limited, stop := context.WithTimeout(ctx, wait+l.TTL/5)
	defer stop()
	if response, err := send(limited, method, l.Nodes[turn]+path, l.Token, body, header...); err == nil {
		defer response.Body.Close()
		if got.body, err = io.ReadAll(response.Body); err == nil {
			got.status, got.header = response.StatusCode, response.Header
		}
	}
	if got.status == 0 || got.status == 429 || got.status >= 500 && got.status != 501 {
		l.turn.Store((turn + 1) % int64(len(l.Nodes)))
		time.Sleep(100 * time.Millisecond)
	} else if got.status >= 300 && got.status != 412 && !(method == "GET" && got.status == 404) {
		return got, errors.New(string(got.body))
	}
	return got, ctx.Err()
}

// ---- Command-line demo

// Simulates work until Enter is pressed.
func work(lock *Lock) error {
	var enter atomic.Bool
	go func() { bufio.NewScanner(os.Stdin).Scan(); enter.Store(true) }()
	first := time.Now().UnixMilli()
	last, outcome := first, "lost"
	defer func() { fmt.Println(outcome, "after steps from", first, "to", last) }()
	if err := lock.Put(lock.Key+"/state", fmt.Sprint("begun by ", lock.Fence)); err != nil {
		return err
	}
	fmt.Println("holding", lock.Fence)
	for !enter.Load() {
		if lock.Left() <= 100*time.Millisecond { // do not start a step that might outlast the lock
			return errors.New("the lock is lost")
		}
		last = time.Now().UnixMilli()
		time.Sleep(100 * time.Millisecond)
	}
	err := lock.Put(lock.Key+"/state", fmt.Sprint("finished by ", lock.Fence))
	if err == nil {
		outcome = "done"
	}
	return err
}

func show(content map[string]Change) {
	values := map[string]*string{}
	for key, put := range content {
		values[key] = put.Value
	}
	json.NewEncoder(os.Stdout).Encode(values)
}

func main() {
	nodes, token := strings.Split(os.Getenv("KV_NODES"), ","), os.Getenv("KV_TOKEN")
	if nodes[0] == "" {
		nodes[0] = "http://127.0.0.1:8080"
	}
	err := errors.New("usage: raftkv.go follow PREFIX | lock KEY TTL_SECONDS")
	if len(os.Args) == 3 && os.Args[1] == "follow" {
		err = Follow(context.Background(), nodes, token, os.Args[2], show)
	} else if len(os.Args) == 4 && os.Args[1] == "lock" {
		lock := Lock{Nodes: nodes, Token: token, Key: os.Args[2]}
		if lock.TTL, err = time.ParseDuration(os.Args[3] + "s"); err == nil {
			err = lock.Hold(context.Background(), "go", work)
		}
	}
	if err != nil {
		log.Fatal(err)
	}
}
