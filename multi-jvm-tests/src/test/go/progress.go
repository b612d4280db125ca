package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// showProgress does with franz-go what ../python/progress.py does.
func showProgress(role, address, topic string, partitions int) {
	go func() {
		must(io.Copy(io.Discard, os.Stdin))
		os.Exit(0)
	}()
	if role == "consumer" {
		client := must(kgo.NewClient(
			kgo.SeedBrokers(address), kgo.ConsumerGroup(topic+"-franz-go"), kgo.ConsumeTopics(topic)))
		for {
			fetches := client.PollFetches(context.Background())
			fetches.EachError(func(_ string, _ int32, err error) { log.Print(err) })
			fetches.EachRecord(func(record *kgo.Record) { fmt.Println(record.Partition) })
		}
	}
	client := must(kgo.NewClient(kgo.SeedBrokers(address), kgo.RecordPartitioner(kgo.ManualPartitioner())))
	for range time.Tick(100 * time.Millisecond) {
		for partition := range partitions {
			record := &kgo.Record{Topic: topic, Partition: int32(partition), Value: []byte("franz-go")}
			client.Produce(context.Background(), record, func(_ *kgo.Record, err error) {
				check(err)
				fmt.Println(partition)
			})
		}
	}
}
