//! A command to a server, to the master that sentinels name, or to a cluster: `redis URL COMMAND [ARGUMENT...]`.
//!
//! ```console
//! $ cargo run --example redis -- redis://localhost SET greeting hello
//! "OK"
//! ```

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), quorate_tokio::Error> {
    let mut words = std::env::args().skip(1);
    let redis = quorate_tokio::Redis::connect(&words.next().unwrap_or_default())?;
    println!("{}", redis.call(&words.collect::<Vec<_>>()).await?);
    Ok(())
}
