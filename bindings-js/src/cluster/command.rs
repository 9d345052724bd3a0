//! Command metadata and key extraction.

use quorate::cluster::{self, BeginSearch, CommandFlag, CommandInfo, FindKeys, KeyAccess, KeySpec, PlanError};
use wasm_bindgen::prelude::wasm_bindgen;

use super::error::or_report;
use crate::marshal::{Arguments, Outputs};

/// Returns two numbers for each key of the command in the inbox: its argument index, and its access flags as bits in
/// the order of [`key_accesses`].
#[wasm_bindgen]
pub fn keys_of(len: usize) -> Option<Vec<u32>> {
    let keys = Arguments::read(len, |arguments| {
        cluster::keys_of(&arguments.collect::<Vec<_>>()).map_err(PlanError::Keys)
    });
    let keys = or_report(keys)?;
    Some(keys.into_iter().flat_map(|key| [key.index, key.access]).collect())
}

/// Returns the server's names for the key access flags, separated by spaces.
#[wasm_bindgen]
pub fn key_accesses() -> String {
    names(KeyAccess::ALL, u32::MAX, |access| access as u32).join(" ")
}

/// Writes the metadata of the command in the inbox to the outbox. Returns false for an unknown command.
#[wasm_bindgen]
pub fn command_info(len: usize) -> bool {
    let info = Arguments::read(len, |arguments| CommandInfo::find(&arguments.collect::<Vec<_>>()));
    let Some(info) = info else { return false };
    let mut outputs = Outputs::default();
    outputs
        .begin("command")
        .put("name", &info.name)
        .put("arity", &info.arity)
        .put("flags", &names(CommandFlag::ALL, info.flags, |flag| flag as u32))
        .put("requestPolicy", &info.request_policy)
        .put("responsePolicy", &info.response_policy)
        .end();
    for spec in info.keys {
        put_spec(spec, &mut outputs);
    }
    outputs.finish();
    true
}

fn put_spec(spec: &KeySpec, outputs: &mut Outputs) {
    let access = names(KeyAccess::ALL, spec.access, |access| access as u32);
    let fields = outputs.begin("keys").put("access", &access);
    let fields = match spec.begin {
        BeginSearch::Index(index) => fields.put("index", &index),
        BeginSearch::Keyword(word, from) => fields.put("keyword", &word).put("from", &from),
        BeginSearch::Unknown => fields,
    };
    match spec.find {
        FindKeys::Range { last, step, limit } => fields.put("last", &last).put("step", &step).put("limit", &limit),
        FindKeys::KeyNum { number, first, step } => {
            fields.put("number", &number).put("first", &first).put("step", &step)
        }
        FindKeys::Unknown => fields,
    }
    .end();
}

fn names<T: Copy>(all: &[(&'static str, T)], set: u32, bit: fn(T) -> u32) -> Vec<&'static str> {
    let among = |(_, each): &&(&'static str, T)| set & bit(*each) != 0;
    all.iter().filter(among).map(|(name, _)| *name).collect()
}
