//! Checks of command-line arguments that `pico_args` leaves to its caller.

use pico_args::Arguments;

use crate::board::Progress;

/// Takes `--verbose`.
pub(crate) fn progress(args: &mut Arguments) -> Progress {
    match args.contains("--verbose") {
        true => Progress::Verbose,
        false => Progress::Brief,
    }
}

/// Removes an option and its value, which must be one of `choices`.
pub(crate) fn choice(args: &mut Arguments, name: &'static str, choices: &[&str]) -> Result<Option<String>, String> {
    let refuse = |found: &str| format!("{name} takes one of {}, found {found}", choices.join(", "));
    match args.opt_value_from_str::<_, String>(name) {
        Ok(Some(value)) if !choices.contains(&value.as_str()) => Err(refuse(&value)),
        parsed => parsed.map_err(|_| refuse("nothing")),
    }
}

/// Returns the remaining arguments.
pub(crate) fn rest(args: Arguments) -> Result<Vec<String>, String> {
    let words = args.finish().into_iter().map(|word| word.into_string());
    words
        .collect::<Result<_, _>>()
        .map_err(|word| format!("{word:?} is not UTF-8"))
}

/// Fails if any argument remains.
pub(crate) fn end(args: Arguments) -> Result<(), String> {
    args.finish()
        .first()
        .map_or(Ok(()), |word| Err(format!("unexpected argument {word:?}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn args(line: &str) -> Arguments {
        Arguments::from_vec(line.split_whitespace().map(Into::into).collect())
    }

    #[test]
    fn a_parsed_option_is_consumed() {
        let mut args = args("--only c");
        assert_eq!(choice(&mut args, "--only", &["js", "c"]), Ok(Some("c".into())));
        assert_eq!(end(args), Ok(()));
    }

    #[test]
    fn unknown_arguments_are_refused() {
        assert_eq!(
            choice(&mut args("--only ada"), "--only", &["js", "c"]),
            Err("--only takes one of js, c, found ada".into())
        );
        assert_eq!(
            choice(&mut args("--only"), "--only", &["js"]),
            Err("--only takes one of js, found nothing".into())
        );
        assert_eq!(end(args("--loud")), Err("unexpected argument \"--loud\"".into()));
    }
}
