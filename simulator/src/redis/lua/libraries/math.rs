//! The `math` library. `libm` gives the same results on every platform.

use core::f64::consts::PI;

use lua_types::{LuaError, LuaValue};

use super::{change_settings, library};
use crate::redis::lua::api::{Api, Lua, Returns, Table};
use crate::redis::lua::tables;

/// The state of `math.random`: POSIX's 48-bit generator, which Redis uses.
#[derive(Clone, Copy, Debug)]
pub(super) struct Generator(u64);

impl Generator {
    fn seeded(seed: u32) -> Self {
        Self(u64::from(seed) << 16 | 0x330e)
    }

    /// Returns a number from 0 up to, but excluding, 1.
    fn next(&mut self) -> f64 {
        self.0 = self.0.wrapping_mul(0x5_deec_e66d).wrapping_add(11) % (1 << 48);
        f64::from((self.0 >> 17) as i32 % i32::MAX) / f64::from(i32::MAX)
    }
}

impl Default for Generator {
    fn default() -> Self {
        Self::seeded(0x1234_abcd)
    }
}

pub(super) fn open(lua: &mut Lua) -> Result<Table, LuaError> {
    let math = library(
        lua,
        &[
            ("abs", |lua| unary(lua, f64::abs)),
            ("acos", |lua| unary(lua, libm::acos)),
            ("asin", |lua| unary(lua, libm::asin)),
            ("atan", |lua| unary(lua, libm::atan)),
            ("atan2", |lua| binary(lua, libm::atan2)),
            ("ceil", |lua| unary(lua, libm::ceil)),
            ("cos", |lua| unary(lua, libm::cos)),
            ("cosh", |lua| unary(lua, libm::cosh)),
            ("deg", |lua| unary(lua, |angle| angle / (PI / 180.0))),
            ("exp", |lua| unary(lua, libm::exp)),
            ("floor", |lua| unary(lua, libm::floor)),
            ("fmod", |lua| binary(lua, libm::fmod)),
            ("frexp", frexp),
            ("ldexp", ldexp),
            ("log", |lua| unary(lua, libm::log)),
            ("log10", |lua| unary(lua, libm::log10)),
            ("max", |lua| extreme(lua, f64::gt)),
            ("min", |lua| extreme(lua, f64::lt)),
            ("mod", |lua| binary(lua, libm::fmod)),
            ("modf", modf),
            ("pow", |lua| binary(lua, libm::pow)),
            ("rad", |lua| unary(lua, |angle| angle * (PI / 180.0))),
            ("random", random),
            ("randomseed", random_seed),
            ("sin", |lua| unary(lua, libm::sin)),
            ("sinh", |lua| unary(lua, libm::sinh)),
            ("sqrt", |lua| unary(lua, libm::sqrt)),
            ("tan", |lua| unary(lua, libm::tan)),
            ("tanh", |lua| unary(lua, libm::tanh)),
        ],
    )?;
    let constants = [("huge", LuaValue::Float(f64::INFINITY)), ("pi", LuaValue::Float(PI))];
    tables::extend(lua, math, &constants).map(|()| math)
}

fn unary(lua: &mut Lua, function: fn(f64) -> f64) -> Returns {
    let result = function(lua.number_arg(1)?);
    lua.give_number(result)
}

fn binary(lua: &mut Lua, function: fn(f64, f64) -> f64) -> Returns {
    let (left, right) = (lua.number_arg(1)?, lua.number_arg(2)?);
    lua.give_number(function(left, right))
}

fn extreme(lua: &mut Lua, beats: fn(&f64, &f64) -> bool) -> Returns {
    let mut best = lua.number_arg(1)?;
    for index in 2..=lua.arg_count() {
        let other = lua.number_arg(index)?;
        best = if beats(&other, &best) { other } else { best };
    }
    lua.give_number(best)
}

fn frexp(lua: &mut Lua) -> Returns {
    let (mantissa, exponent) = libm::frexp(lua.number_arg(1)?);
    lua.give_all(&[mantissa, exponent.into()].map(LuaValue::Float))
}

fn ldexp(lua: &mut Lua) -> Returns {
    let result = libm::ldexp(lua.number_arg(1)?, lua.integer_arg(2)? as i32);
    lua.give_number(result)
}

fn modf(lua: &mut Lua) -> Returns {
    let (fraction, whole) = libm::modf(lua.number_arg(1)?);
    lua.give_all(&[whole, fraction].map(LuaValue::Float))
}

fn random(lua: &mut Lua) -> Returns {
    let fraction = change_settings(|settings| settings.random.next());
    let count = lua.arg_count();
    let (low, high) = match count {
        0 => return lua.give_number(fraction),
        1 => (1, lua.integer_arg(1)? as i32),
        2 => (lua.integer_arg(1)? as i32, lua.integer_arg(2)? as i32),
        _ => return Err(lua.fail("wrong number of arguments")),
    };
    if low > high {
        return Err(lua.bad_arg(count, "interval is empty"));
    }
    let width = high.wrapping_sub(low).wrapping_add(1);
    lua.give_number(libm::floor(fraction * f64::from(width)) + f64::from(low))
}

fn random_seed(lua: &mut Lua) -> Returns {
    let generator = Generator::seeded(lua.integer_arg(1)? as u32);
    change_settings(|settings| settings.random = generator);
    Ok(0)
}
