// Generates the storage traffic of Kubernetes with etcd's own client, and prints one line of JSON.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	prefix      = "/registry/pods/"
	attemptsMax = 10
)

var (
	endpoints   = flag.String("endpoints", "", "comma-separated addresses")
	objects     = flag.Int("objects", 50000, "number of objects")
	clients     = flag.Int("clients", 64, "number of concurrent writers")
	duration    = flag.Duration("duration", 5*time.Second, "duration of the overwrites")
	pause       = flag.Duration("pause", 0, "each writer's pause after a write")
	watches     = flag.Int("watches", 9000, "number of watches, each on its own key")
	connections = flag.Int("connections", 1, "number of clients that share the watches")
	ctx         = context.Background()
	failures    atomic.Int64
)

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func key(object int) string { return fmt.Sprintf("%sdefault/pod-%08d", prefix, object) }

// value returns 4 KiB, of which half is compressible.
func value(random *rand.Rand) string {
	bytes := make([]byte, 4096)
	random.Read(bytes[:len(bytes)/2])
	return string(bytes)
}

// list reads all objects at one revision in pages of 500, and returns each object's revision.
func list(client *clientv3.Client) (revisions []int64) {
	start, revision := prefix, int64(0)
	for {
		page := must(client.Get(ctx, start, clientv3.WithRange(clientv3.GetPrefixRangeEnd(prefix)),
			clientv3.WithLimit(500), clientv3.WithRev(revision)))
		if int(page.Count) != *objects-len(revisions) {
			log.Fatalf("count is %d after %d of %d objects", page.Count, len(revisions), *objects)
		}
		for _, object := range page.Kvs {
			revisions = append(revisions, object.ModRevision)
		}
		if !page.More {
			return revisions
		}
		if revision == 0 {
			revision = page.Header.Revision
		}
		start = string(page.Kvs[len(page.Kvs)-1].Key) + "\x00"
	}
}

// update writes an object conditionally. Like an API server, it retries after a timeout, with the revision that it reads.
func update(client *clientv3.Client, object int, content string, revisions []int64) {
	name := key(object)
	for attempt := 0; ; attempt++ {
		response, err := client.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(name), "=", revisions[object])).
			Then(clientv3.OpPut(name, content)).Else(clientv3.OpGet(name)).Commit()
		switch {
		case err == nil && response.Succeeded:
			revisions[object] = response.Header.Revision
			return
		case attempt == attemptsMax || (err == nil && attempt == 0):
			log.Fatalf("cannot update %s at revision %d: %v", name, revisions[object], err)
		case err == nil:
			revisions[object] = response.Responses[0].GetResponseRange().Kvs[0].ModRevision
		default:
			failures.Add(1)
		}
	}
}

// write updates objects. Each writer has its own share, which it visits in random order.
func write(client *clientv3.Client, revisions []int64, isDone func(passes int) bool) []time.Duration {
	latencies := make([][]time.Duration, *clients)
	order := rand.Perm(*objects)
	var writers sync.WaitGroup
	for writer := 0; writer < *clients; writer++ {
		writers.Add(1)
		go func(writer int) {
			defer writers.Done()
			random := rand.New(rand.NewSource(rand.Int63()))
			share := order[writer*len(order)/len(latencies) : (writer+1)*len(order)/len(latencies)]
			for i := 0; !isDone(i / len(share)); i++ {
				start := time.Now()
				update(client, share[i%len(share)], value(random), revisions)
				latencies[writer] = append(latencies[writer], time.Since(start))
				time.Sleep(*pause)
			}
		}(writer)
	}
	writers.Wait()
	return slices.Concat(latencies...)
}

func connect(addresses ...string) *clientv3.Client {
	return must(clientv3.New(clientv3.Config{Endpoints: addresses, Logger: zap.NewNop()}))
}

// inParallel runs a task for each number below count, on as many goroutines as there are writers.
func inParallel(count int, task func(int)) {
	var workers sync.WaitGroup
	for worker := 0; worker < *clients; worker++ {
		workers.Add(1)
		go func(first int) {
			defer workers.Done()
			for i := first; i < count; i += *clients {
				task(i)
			}
		}(worker)
	}
	workers.Wait()
}

// watch opens all watches on one node, puts each key once, and fails unless every watch receives its event.
func watch(writer *clientv3.Client, address string) {
	limited, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	watchers := make([]*clientv3.Client, *connections)
	inParallel(len(watchers), func(i int) { watchers[i] = connect(address) })
	channels := make([]clientv3.WatchChan, *watches)
	inParallel(len(channels), func(i int) {
		channels[i] = watchers[i%len(watchers)].Watch(limited, key(i), clientv3.WithCreatedNotify())
		if response := <-channels[i]; !response.Created || response.Canceled {
			log.Fatalf("cannot create watch %d: %v", i, response.Err())
		}
	})
	revisions := make([]int64, len(channels))
	inParallel(len(channels), func(i int) { revisions[i] = must(writer.Put(limited, key(i), "value")).Header.Revision })
	for i, channel := range channels {
		if response := <-channel; len(response.Events) != 1 || response.Events[0].Kv.ModRevision != revisions[i] {
			log.Fatalf("watch %d received %v: %v", i, response.Events, response.Err())
		}
	}
}

func main() {
	flag.Parse()
	addresses := strings.Split(*endpoints, ",")
	client := connect(addresses...)
	switch flag.Arg(0) {
	case "fill":
		write(client, make([]int64, *objects), func(passes int) bool { return passes > 0 })
	case "overwrite":
		revisions := list(client)
		// The writes then run beside the removal of the previous round's history.
		must(client.Compact(ctx, slices.Max(revisions)))
		start := time.Now()
		latencies := write(client, revisions, func(int) bool { return time.Since(start) > *duration })
		perSecond := float64(len(latencies)) / time.Since(start).Seconds()
		slices.Sort(latencies)
		fmt.Printf(`{"overwrites_per_second": %.0f, "p99_micros": %d, "failures": %d}`+"\n",
			perSecond, latencies[len(latencies)*99/100].Microseconds(), failures.Load())
	case "list":
		start := time.Now()
		listed := len(list(client))
		fmt.Printf(`{"listed_per_second": %.0f}`+"\n", float64(listed)/time.Since(start).Seconds())
	case "watch":
		start := time.Now()
		watch(client, addresses[0])
		fmt.Printf(`{"seconds": %.2f}`+"\n", time.Since(start).Seconds())
	default:
		log.Fatal("usage: etcd-api-load [flags] fill|overwrite|list|watch")
	}
}
