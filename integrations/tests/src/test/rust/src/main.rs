//! Uses Qdrant's Rust client against the node at GRAPE_GRPC_PORT, and prints what it finds.

use qdrant_client::qdrant::{
    Condition, CountPointsBuilder, CreateCollectionBuilder, DeletePointsBuilder, Distance, Filter, PointStruct,
    QueryPointsBuilder, Range, UpsertPointsBuilder, VectorParamsBuilder,
};
use qdrant_client::Qdrant;

const COLLECTION: &str = "rust-films";

fn film(id: u64, title: &str, year: i64, vector: [f32; 2]) -> PointStruct {
    PointStruct::new(id, vector.to_vec(), [("title", title.into()), ("year", year.into())])
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let url = format!("http://127.0.0.1:{}", std::env::var("GRAPE_GRPC_PORT")?);
    let client = Qdrant::from_url(&url).timeout(120u64).build()?;

    let vectors = VectorParamsBuilder::new(2, Distance::Dot);
    client.create_collection(CreateCollectionBuilder::new(COLLECTION).vectors_config(vectors)).await?;
    let films = vec![
        film(1, "Alien", 1979, [2.0, 0.0]),
        film(2, "Amelie", 2001, [3.0, 0.0]),
        film(3, "Brazil", 1985, [1.0, 0.0]),
    ];
    client.upsert_points(UpsertPointsBuilder::new(COLLECTION, films)).await?;

    let old = Filter::must([Condition::range("year", Range { lt: Some(2000.0), ..Default::default() })]);
    let query = QueryPointsBuilder::new(COLLECTION).query(vec![1.0, 0.0]).filter(old.clone()).with_payload(true);
    for hit in client.query(query).await?.result {
        println!("{} {}", hit.score, hit.get("title").as_str().ok_or("no title")?);
    }

    client.create_snapshot(COLLECTION).await?;
    client.delete_points(DeletePointsBuilder::new(COLLECTION).points(old)).await?;
    let left = client.count(CountPointsBuilder::new(COLLECTION)).await?.result.ok_or("no count")?;
    println!("{} left", left.count);
    client.delete_collection(COLLECTION).await?;
    Ok(())
}
