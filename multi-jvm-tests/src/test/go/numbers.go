package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// produceNumbers does with franz-go what ../python/produce_numbers.py does.
func produceNumbers(address, topic string, partitions int, clientID string) {
	ended := make(chan int64)
	go func() { ended <- must(io.Copy(io.Discard, os.Stdin)) }()
	client := must(kgo.NewClient(
		kgo.SeedBrokers(address),
		kgo.ClientID(clientID),
		kgo.MetadataMinAge(100*time.Millisecond),
		kgo.MetadataMaxAge(300*time.Millisecond),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.RecordPartitioner(kgo.ManualPartitioner())))
	ticks := time.Tick(5 * time.Millisecond)
	for number := 0; ; number++ {
		select {
		case <-ended:
			check(client.Flush(context.Background()))
			fmt.Println(number)
			return
		case <-ticks:
		}
		record := &kgo.Record{
			Topic:     topic,
			Partition: int32(number % partitions),
			Value:     fmt.Appendf(nil, "%-5000d", number),
		}
		client.Produce(context.Background(), record, func(_ *kgo.Record, err error) { check(err) })
	}
}
