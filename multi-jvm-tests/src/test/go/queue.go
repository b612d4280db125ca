package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

// workQueue does with franz-go's share consumer what ../python/queue_worker.py does.
func workQueue(address, topic, group string, unfinished int) {
	client := must(kgo.NewClient(
		kgo.SeedBrokers(address),
		kgo.ShareGroup(group),
		kgo.ConsumeTopics(topic),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			for _, result := range results {
				check(result.Err)
			}
		})))
	defer client.Close()
	for unfinished > 0 {
		fetches := client.PollFetches(context.Background())
		check(fetches.Err())
		var words []string
		for _, record := range fetches.Records() {
			words = append(words, fmt.Sprintf("%s:%d#%d", record.Key, record.Offset, record.DeliveryCount()))
			chosen := outcome(record)
			record.Ack(chosen)
			if chosen != kgo.AckRelease {
				unfinished--
			}
		}
		if len(words) > 0 {
			fmt.Println(strings.Join(words, " "))
		}
		check(client.FlushAcks(context.Background()))
	}
}

func outcome(record *kgo.Record) kgo.AckStatus {
	switch value := string(record.Value); {
	case value == "reject":
		return kgo.AckReject
	case value == "release" && record.DeliveryCount() == 1:
		return kgo.AckRelease
	default:
		return kgo.AckAccept
	}
}
