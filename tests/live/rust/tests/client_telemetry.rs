//! `quorate-tokio` with a real server and OpenTelemetry's SDK.

use std::time::Duration;

use opentelemetry::KeyValue;
use opentelemetry::global::BoxedTracer;
use opentelemetry::metrics::MeterProvider;
use opentelemetry::trace::{SpanKind, Status, TracerProvider};
use opentelemetry_sdk::metrics::data::{AggregatedMetrics, MetricData, ResourceMetrics, ScopeMetrics};
use opentelemetry_sdk::metrics::{InMemoryMetricExporter, SdkMeterProvider};
use opentelemetry_sdk::trace::{InMemorySpanExporter, SdkTracerProvider};
use quorate::client::script_hash;
use quorate_live::etcd::Etcd;
use quorate_live::port;
use quorate_live::sentinels::Process;
use quorate_tokio::{Builder, Telemetry};

use crate::client::run;

/// Returns the attributes that differ between the calls of one client.
fn own(attributes: &[KeyValue]) -> String {
    let common = [
        "db.system.name",
        "db.namespace",
        "db.operation.name",
        "server.",
        "network.peer.",
    ];
    let own = attributes
        .iter()
        .filter(|pair| !common.iter().any(|name| pair.key.as_str().starts_with(name)));
    own.map(|pair| format!(" {}={}", pair.key, pair.value)).collect()
}

fn data<'a>(metrics: &'a ResourceMetrics, name: &str) -> &'a AggregatedMetrics {
    let mut all = metrics.scope_metrics().flat_map(ScopeMetrics::metrics);
    all.find(|metric| metric.name() == name).expect(name).data()
}

#[test]
fn calls_get_spans_and_metrics_without_values_or_passwords() {
    if port("calls_get_spans_and_metrics_without_values_or_passwords").is_none() {
        return;
    }
    let server = Process::server(&[]);
    server.ask("ACL SETUSER app on >secret +@all ~*");
    let (spans, metrics) = (InMemorySpanExporter::default(), InMemoryMetricExporter::default());
    let tracers = SdkTracerProvider::builder().with_simple_exporter(spans.clone()).build();
    let meters = SdkMeterProvider::builder()
        .with_periodic_exporter(metrics.clone())
        .build();
    let tracer = BoxedTracer::new(Box::new(tracers.tracer("quorate")));
    let telemetry = Telemetry::new(tracer, &meters.meter("quorate"));
    let script = "return redis.error_reply(ARGV[1] .. ' is wrong')";
    run(async {
        let url = format!("redis://app:secret@127.0.0.1:{}/2", server.port);
        let client = || Builder::from_url(&url)?.telemetry(telemetry.clone()).build();
        client()?.call(&["set", "secret", "secret"]).await?;
        let redis = client()?;
        redis.call(&["LPOP", "secret"]).await.expect_err("a string");
        let failing = ["EVAL", script, "0", "secret"];
        redis.call_script(&failing).await.expect_err("an error");
        redis.pipeline(&[vec!["GET", "a"], vec!["get", "b"]]).await?;
        redis.transaction(&[vec!["GET", "a"], vec!["INCR", "secret"]]).await?;
        redis.call(&["MULTI"]).await.expect_err("a shared connection");
        redis.call_on(&format!("localhost:{}", server.port), &["PING"]).await?;
        let blocked = redis.call(&["BLPOP", "empty", "0"]);
        let elapsed = tokio::time::timeout(Duration::from_millis(10), blocked).await;
        elapsed.expect_err("no element");
        meters.force_flush().expect("an exporter");
        Ok(())
    });

    let spans = spans.get_finished_spans().expect("an exporter");
    let lines: Vec<_> = spans
        .iter()
        .map(|span| format!("{}{}", span.name, own(&span.attributes)))
        .collect();
    let hash = script_hash(script.as_bytes());
    let expected = [
        "SET",
        "LPOP error.type=WRONGTYPE db.response.status_code=WRONGTYPE",
        &format!("EVALSHA db.stored_procedure.name={hash} error.type=_OTHER"),
        "PIPELINE GET db.operation.batch.size=2",
        "MULTI db.operation.batch.size=2 error.type=ERR db.response.status_code=ERR",
        "MULTI error.type=changes_connection",
        "PING",
        "BLPOP error.type=cancelled",
    ];
    assert_eq!(lines, expected);
    let common = [
        KeyValue::new("db.system.name", "redis"),
        KeyValue::new("db.namespace", "2"),
        KeyValue::new("db.operation.name", "SET"),
        KeyValue::new("server.address", "127.0.0.1"),
        KeyValue::new("server.port", i64::from(server.port)),
        KeyValue::new("network.peer.address", "127.0.0.1"),
        KeyValue::new("network.peer.port", i64::from(server.port)),
    ];
    assert_eq!(spans[0].attributes, common);
    assert_eq!(spans[6].attributes[3], KeyValue::new("server.address", "localhost"));
    for (span, line) in spans.iter().zip(lines) {
        assert_eq!(span.span_kind, SpanKind::Client);
        assert_eq!(span.status == Status::Unset, !line.contains("error.type"), "{line}");
    }

    let metrics = metrics.get_finished_metrics().expect("an exporter");
    let AggregatedMetrics::F64(MetricData::Histogram(durations)) = data(&metrics[0], "db.client.operation.duration")
    else {
        panic!("{metrics:?}")
    };
    assert_eq!(durations.data_points().count(), expected.len());
    let AggregatedMetrics::U64(MetricData::Sum(replies)) = data(&metrics[0], "quorate.client.replies") else {
        panic!("{metrics:?}")
    };
    // One of them is that of the client that is gone.
    let sums: Vec<_> = replies.data_points().map(|point| point.value()).collect();
    assert_eq!(sums, [7]);
    assert!(!format!("{spans:?} {metrics:?}").contains("secret"));
}

#[tokio::test]
async fn an_etcd_client_has_spans_and_statistics() -> Result<(), quorate_tokio::etcd::Error> {
    let Some(server) = Etcd::start("etcd telemetry") else {
        return Ok(());
    };
    let (spans, metrics) = (InMemorySpanExporter::default(), InMemoryMetricExporter::default());
    let tracers = SdkTracerProvider::builder().with_simple_exporter(spans.clone()).build();
    let meters = SdkMeterProvider::builder()
        .with_periodic_exporter(metrics.clone())
        .build();
    let tracer = BoxedTracer::new(Box::new(tracers.tracer("quorate")));
    let etcd = quorate_tokio::etcd::connect([format!("http://127.0.0.1:{}", server.port)])?;
    etcd.instrument(Telemetry::new(tracer, &meters.meter("quorate")))?;
    let lock = etcd.lock("secret", 10).await?;
    etcd.namespace("secret/").put("secret", "secret").await?;
    etcd.put_with_lease("secret", "secret", 5).await.expect_err("no lease");
    meters.force_flush().expect("an exporter");
    lock.release().await?;

    let spans = spans.get_finished_spans().expect("an exporter");
    let lines = Vec::from_iter(
        spans
            .iter()
            .map(|span| format!("{}{}", span.name, own(&span.attributes))),
    );
    assert_eq!(lines, ["Lock", "Put", "Put error.type=lease_not_found"]);
    assert!(
        spans[1]
            .attributes
            .contains(&KeyValue::new("network.peer.port", i64::from(server.port)))
    );
    let metrics = metrics.get_finished_metrics().expect("an exporter");
    let AggregatedMetrics::U64(MetricData::Sum(replies)) = data(&metrics[0], "quorate.etcd.replies") else {
        panic!("{metrics:?}")
    };
    assert_eq!(Vec::from_iter(replies.data_points().map(|point| point.value())), [2]);
    assert!(!format!("{spans:?} {metrics:?}").contains("secret"));
    Ok(())
}
