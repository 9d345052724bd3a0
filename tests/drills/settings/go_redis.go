// Writes, publishes and subscribes through go-redis, with the settings of docs/testing/client-settings.md.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// Each master of a three-shard cluster has one of these keys.
var keys = []string{"a", "b", "c"}

func addresses(variable string) []string {
	return strings.Split(os.Getenv(variable), ",")
}

func connect(kind string) redis.UniversalClient {
	switch kind {
	case "sentinel":
		return redis.NewFailoverClient(&redis.FailoverOptions{
			MasterName:    os.Getenv("QUORATE_MASTER_NAME"),
			SentinelAddrs: addresses("QUORATE_SENTINELS"),
		})
	case "cluster":
		return redis.NewClusterClient(&redis.ClusterOptions{
			Addrs: addresses("QUORATE_ADDRESSES"),
		})
	default:
		return redis.NewClient(&redis.Options{
			Addr: os.Getenv("QUORATE_HOST") + ":" + os.Getenv("QUORATE_PORT"),
		})
	}
}

func report(err error) {
	if err != nil {
		log.Print(err)
	}
}

func listen(ctx context.Context, client redis.UniversalClient) {
	for range client.Subscribe(ctx, "news").Channel() {
	}
}

func main() {
	ctx := context.Background()
	client := connect(os.Args[1])
	go listen(ctx, client)
	for {
		for _, key := range keys {
			report(client.Set(ctx, key, time.Now().UnixMilli(), 0).Err())
		}
		report(client.Publish(ctx, "news", time.Now().UnixMilli()).Err())
		time.Sleep(200 * time.Millisecond)
	}
}
