// Command consume prints a partition with a Go client, up to the record with the key "end":
//
//	consume LIBRARY ADDRESS TOPIC PARTITION ISOLATION_LEVEL START
//
// START is an offset, or @ and a timestamp. It also works a queue, as queue.go describes:
//
//	consume queue ADDRESS TOPIC GROUP COUNT
//
// And it shows its progress during a failover, as progress.go describes:
//
//	consume progress producer|consumer ADDRESS TOPIC PARTITIONS
//
// And it produces, as numbers.go describes:
//
//	consume numbers ADDRESS TOPIC PARTITIONS CLIENT_ID
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

type request struct {
	address, topic      string
	partition           int32
	committed, fromTime bool
	start               int64
}

func main() {
	if os.Args[1] == "queue" {
		workQueue(os.Args[2], os.Args[3], os.Args[4], must(strconv.Atoi(os.Args[5])))
		return
	}
	if os.Args[1] == "progress" {
		showProgress(os.Args[2], os.Args[3], os.Args[4], must(strconv.Atoi(os.Args[5])))
		return
	}
	if os.Args[1] == "numbers" {
		produceNumbers(os.Args[2], os.Args[3], must(strconv.Atoi(os.Args[4])), os.Args[5])
		return
	}
	libraries := map[string]func(request){"franz-go": franzGo, "sarama": ibmSarama, "kafka-go": kafkaGo}
	number, fromTime := strings.CutPrefix(os.Args[6], "@")
	libraries[os.Args[1]](request{
		address:   os.Args[2],
		topic:     os.Args[3],
		partition: int32(must(strconv.Atoi(os.Args[4]))),
		committed: os.Args[5] == "read_committed",
		fromTime:  fromTime,
		start:     must(strconv.ParseInt(number, 10, 64)),
	})
}

// show prints a record, and returns whether it is the last one.
func show(offset int64, timestamp time.Time, key, value []byte, headers []string) bool {
	if len(value) == 0 {
		value = []byte("NULL")
	}
	fmt.Printf("%d %d %s %s [%s]\n", offset, timestamp.UnixMilli(), key, value, strings.Join(headers, ","))
	return string(key) == "end"
}

func franzGo(r request) {
	start, isolation := kgo.NewOffset().At(r.start), kgo.ReadUncommitted()
	if r.fromTime {
		start = kgo.NewOffset().AfterMilli(r.start)
	}
	if r.committed {
		isolation = kgo.ReadCommitted()
	}
	client := must(kgo.NewClient(
		kgo.SeedBrokers(r.address),
		kgo.FetchIsolationLevel(isolation),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{r.topic: {r.partition: start}})))
	defer client.Close()
	for {
		fetches := client.PollFetches(context.Background())
		check(fetches.Err())
		for _, record := range fetches.Records() {
			var headers []string
			for _, header := range record.Headers {
				headers = append(headers, header.Key+"="+string(header.Value))
			}
			if show(record.Offset, record.Timestamp, record.Key, record.Value, headers) {
				return
			}
		}
	}
}

func ibmSarama(r request) {
	config := sarama.NewConfig()
	config.Consumer.Return.Errors = true
	if r.committed {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	client := must(sarama.NewClient([]string{r.address}, config))
	defer client.Close()
	if r.fromTime {
		r.start = must(client.GetOffset(r.topic, r.partition, r.start))
	}
	partition := must(must(sarama.NewConsumerFromClient(client)).ConsumePartition(r.topic, r.partition, r.start))
	defer partition.Close()
	for {
		select {
		case err := <-partition.Errors():
			check(err)
		case record := <-partition.Messages():
			var headers []string
			for _, header := range record.Headers {
				headers = append(headers, string(header.Key)+"="+string(header.Value))
			}
			if show(record.Offset, record.Timestamp, record.Key, record.Value, headers) {
				return
			}
		}
	}
}

func kafkaGo(r request) {
	config := kafka.ReaderConfig{
		Brokers:     []string{r.address},
		Topic:       r.topic,
		Partition:   int(r.partition),
		ErrorLogger: log.Default(),
	}
	if r.committed {
		config.IsolationLevel = kafka.ReadCommitted
	}
	reader := kafka.NewReader(config)
	if r.fromTime {
		check(reader.SetOffsetAt(context.Background(), time.UnixMilli(r.start)))
	} else {
		check(reader.SetOffset(r.start))
	}
	for {
		record := must(reader.ReadMessage(context.Background()))
		var headers []string
		for _, header := range record.Headers {
			headers = append(headers, header.Key+"="+string(header.Value))
		}
		if show(record.Offset, record.Time, record.Key, record.Value, headers) {
			return
		}
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
