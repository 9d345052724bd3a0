//! Whether two answers are the same, as far as etcd promises them.

use serde_json::Value;

/// Where a recorded line and what was found differ.
pub(super) fn answer(line: &Value, found: &Value) -> Option<String> {
    if line["op"] == "watch" {
        return differ(&joined(&line["responses"]), &joined(found));
    }
    if line["blocked"] == true {
        return differ(&Value::Null, found);
    }
    let mut expected = match line.get("resp") {
        Some(answer) => answer.clone(),
        None => serde_json::json!({ "error": line["error"], "code": line["code"] }),
    };
    let mut found = found.clone();
    if let Some(error) = expected.as_object_mut() {
        error.remove("message");
    }
    if expected.get("TTL").is_some_and(Value::is_null) {
        // It depends on the clock.
        found["TTL"] = Value::Null;
    }
    for answer in [&mut expected, &mut found] {
        // The keys of a lease come in any order.
        if let Some(keys) = answer.get_mut("keys").and_then(Value::as_array_mut) {
            keys.sort_by_key(Value::to_string);
        }
    }
    settle(&line["req"], &mut expected);
    settle(&line["req"], &mut found);
    differ(&expected, &found)
}

pub(super) fn live_watch(expected: &Value, found: &Value) -> Option<String> {
    differ(expected, found)
}

fn differ(expected: &Value, found: &Value) -> Option<String> {
    (expected != found).then(|| format!("  expected {expected}\n  found    {found}"))
}

/// Equal keys of a range may come in any order, and a limit may cut between them: then only what was sorted by is compared. Also within
/// transactions.
fn settle(request: &Value, answer: &mut Value) {
    let branch = if answer["succeeded"] == true {
        "success"
    } else {
        "failure"
    };
    if let Some(answers) = answer.get_mut("responses").and_then(Value::as_array_mut) {
        for (place, answer) in answers.iter_mut().enumerate() {
            let op = &request[branch][place];
            for kind in ["range", "txn"] {
                if let Some(inner) = answer.get_mut(format!("response_{kind}")) {
                    settle(&op[format!("request_{kind}")], inner);
                }
            }
        }
        return;
    }
    let field = match request["sort_target"].as_str() {
        Some("VERSION") => "version",
        Some("CREATE") => "create_revision",
        Some("MOD") => "mod_revision",
        Some("VALUE") => "value",
        _ => return,
    };
    let cut = answer["more"] == true;
    if let Some(kvs) = answer.get_mut("kvs").and_then(Value::as_array_mut) {
        for same in kvs.chunk_by_mut(|a, b| a[field] == b[field]) {
            match cut {
                true => same.iter_mut().for_each(|kv| *kv = kv[field].clone()),
                false => same.sort_by_key(|kv| kv["key"].to_string()),
            }
        }
    }
}

/// The answers to a watch of the past as one, for it may be cut anywhere between revisions.
fn joined(responses: &Value) -> Value {
    let mut all: Vec<Value> = Vec::new();
    for response in responses.as_array().into_iter().flatten() {
        let events = response.get("events").and_then(Value::as_array);
        let before = all
            .last_mut()
            .and_then(|last| last.get_mut("events"))
            .and_then(Value::as_array_mut);
        match (events, before) {
            (Some(events), Some(before)) => before.extend(events.iter().cloned()),
            _ => all.push(response.clone()),
        }
    }
    Value::Array(all)
}
