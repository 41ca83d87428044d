// Uses Qdrant's Go client against the node at GRAPE_GRPC_PORT, and prints what it finds.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"

	"github.com/qdrant/go-client/qdrant"
)

const collection = "go-films"

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func film(id uint64, title string, year int, vector ...float32) *qdrant.PointStruct {
	return &qdrant.PointStruct{
		Id:      qdrant.NewIDNum(id),
		Vectors: qdrant.NewVectors(vector...),
		Payload: qdrant.NewValueMap(map[string]any{"title": title, "year": year}),
	}
}

func main() {
	ctx := context.Background()
	port := must(strconv.Atoi(os.Getenv("GRAPE_GRPC_PORT")))
	client := must(qdrant.NewClient(&qdrant.Config{Host: "127.0.0.1", Port: port}))
	defer client.Close()

	must(0, client.CreateCollection(ctx, &qdrant.CreateCollection{
		CollectionName: collection,
		VectorsConfig:  qdrant.NewVectorsConfig(&qdrant.VectorParams{Size: 2, Distance: qdrant.Distance_Dot}),
	}))
	must(client.Upsert(ctx, &qdrant.UpsertPoints{
		CollectionName: collection,
		Points:         []*qdrant.PointStruct{film(1, "Alien", 1979, 2, 0), film(2, "Amelie", 2001, 3, 0), film(3, "Brazil", 1985, 1, 0)},
	}))

	old := &qdrant.Filter{Must: []*qdrant.Condition{qdrant.NewRange("year", &qdrant.Range{Lt: qdrant.PtrOf(2000.0)})}}
	hits := must(client.Query(ctx, &qdrant.QueryPoints{
		CollectionName: collection,
		Query:          qdrant.NewQuery(1, 0),
		Filter:         old,
		WithPayload:    qdrant.NewWithPayload(true),
	}))
	for _, hit := range hits {
		fmt.Println(hit.Score, hit.Payload["title"].GetStringValue())
	}

	must(client.CreateSnapshot(ctx, collection))
	must(client.Delete(ctx, &qdrant.DeletePoints{CollectionName: collection, Points: qdrant.NewPointsSelectorFilter(old)}))
	fmt.Println(must(client.Count(ctx, &qdrant.CountPoints{CollectionName: collection})), "left")
	must(0, client.DeleteCollection(ctx, collection))
}
