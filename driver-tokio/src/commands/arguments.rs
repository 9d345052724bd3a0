//! Turns the parameters of command methods into words.

use quorate::resp::Argument;

pub(super) type Words = Vec<Vec<u8>>;

pub(super) fn one(value: impl Argument) -> Words {
    vec![word(value)]
}

pub(super) fn pair((first, second): (i64, i64)) -> Words {
    list(&[first, second])
}

pub(super) fn list(values: &[impl Argument]) -> Words {
    values.iter().map(word).collect()
}

pub(super) fn counted(values: &[impl Argument]) -> Words {
    [one(values.len()), list(values)].concat()
}

pub(super) fn pairs(pairs: &[(impl Argument, impl Argument)]) -> Words {
    pairs.iter().flat_map(|pair| [word(&pair.0), word(&pair.1)]).collect()
}

pub(super) fn streams(positions: &[(impl Argument, impl Argument)]) -> Words {
    let keys = positions.iter().map(|(key, _)| word(key));
    keys.chain(positions.iter().map(|(_, id)| word(id))).collect()
}

pub(super) fn max_length(length: u64) -> Words {
    vec![word("MAXLEN"), word(length)]
}

pub(super) fn places(places: &[(f64, f64, impl Argument)]) -> Words {
    places
        .iter()
        .flat_map(|(longitude, latitude, name)| [word(longitude), word(latitude), word(name)])
        .collect()
}

pub(super) fn origin((longitude, latitude): (f64, f64)) -> Words {
    vec![word("FROMLONLAT"), word(longitude), word(latitude)]
}

pub(super) fn radius((radius, unit): (f64, &str)) -> Words {
    vec![word("BYRADIUS"), word(radius), word(unit)]
}

fn word(value: impl Argument) -> Vec<u8> {
    value.argument().into_owned()
}
