//! The glob patterns of `PSUBSCRIBE`, `KEYS` and `SCAN`.

/// Returns whether `text` matches a glob pattern, like the server's `stringmatch`: `*`, `?`, `[a-z]`, `[^a]` and `\`.
pub fn glob(pattern: &[u8], text: &[u8]) -> bool {
    let (mut p, mut t) = (0, 0);
    // The backtracking point: after a mismatch, the last star consumes one more byte.
    let mut star: Option<(usize, usize)> = None;
    while t < text.len() {
        if pattern.get(p) == Some(&b'*') {
            p += 1;
            star = Some((p, t));
            continue;
        }
        if let Some(next) = match_element(pattern, p, text[t]) {
            p = next;
            t += 1;
            continue;
        }
        let Some((after, from)) = star else { return false };
        star = Some((after, from + 1));
        (p, t) = (after, from + 1);
    }
    pattern[p.min(pattern.len())..].iter().all(|&byte| byte == b'*')
}

/// Returns the index after the pattern element at `p`, if that element matches `byte`.
fn match_element(pattern: &[u8], p: usize, byte: u8) -> Option<usize> {
    match *pattern.get(p)? {
        b'?' => Some(p + 1),
        b'[' => match_class(pattern, p + 1, byte),
        b'\\' if p + 1 < pattern.len() => (pattern[p + 1] == byte).then_some(p + 2),
        other => (other == byte).then_some(p + 1),
    }
}

fn match_class(pattern: &[u8], mut p: usize, byte: u8) -> Option<usize> {
    let negated = pattern.get(p) == Some(&b'^');
    p += usize::from(negated);
    let mut is_match = false;
    while let Some(&first) = pattern.get(p) {
        match first {
            b']' => break,
            b'\\' if p + 1 < pattern.len() => {
                is_match |= pattern[p + 1] == byte;
                p += 2;
            }
            _ if pattern.get(p + 1) == Some(&b'-') && p + 2 < pattern.len() => {
                let (low, high) = (first.min(pattern[p + 2]), first.max(pattern[p + 2]));
                is_match |= (low..=high).contains(&byte);
                p += 3;
            }
            _ => {
                is_match |= first == byte;
                p += 1;
            }
        }
    }
    (is_match != negated).then_some((p + 1).min(pattern.len()))
}

#[cfg(test)]
mod tests {
    use super::glob;

    #[test]
    fn patterns_match_like_stringmatch() {
        let matching = [
            "*",
            "+s*",
            "+*down",
            "?sdown",
            "[-+]sdown",
            "+[a-t]down",
            "\\+sdown",
            "+sdown*",
            "[^-]sdown",
        ];
        for pattern in matching {
            assert!(glob(pattern.as_bytes(), b"+sdown"), "{pattern}");
        }
        for pattern in ["", "sdown", "+s", "[^+]sdown", "+sdown?", "+[a-c]down", "*x*"] {
            assert!(!glob(pattern.as_bytes(), b"+sdown"), "{pattern}");
        }
        assert!(glob(b"", b"") && glob(b"**", b""));
        let many = [b'*'; 64];
        assert!(!glob(&[&many[..], b"x"].concat(), &[b'a'; 4096]));
    }
}
