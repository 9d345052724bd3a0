//! Does nothing. It exists so that the features of the build dependencies take effect.

fn main() {}
