//! What library functions need from the interpreter: arguments, results, errors and new values, by the rules of Lua 5.1.

use alloc::format;
use alloc::vec::Vec;

use lua_types::{GcRef, LuaClosure, LuaError, LuaString, LuaTable, LuaValue};
use lua_vm::debug::{arg_error_impl, c_api_runtime};

use super::budget::{Budget, STRING_BYTES, TABLE_BYTES};
use super::number;

pub(super) type Lua = lua_vm::state::LuaState;
pub(super) type Table = GcRef<LuaTable>;
pub(super) type Text = GcRef<LuaString>;
/// The number of results that a library function has pushed.
pub(super) type Returns = Result<usize, LuaError>;
pub(super) type Function = fn(&mut Lua) -> Returns;

/// The most arguments and results that a library function can hold together (`LUAI_MAXCSTACK`).
const MAX_VALUES: usize = 8_000;

/// Arguments are numbered from 1. New values are charged to the budget.
pub(super) trait Api {
    fn arg_count(&mut self) -> i32;
    /// Returns an argument, or nil if it is missing.
    fn at(&mut self, index: i32) -> LuaValue;
    fn any_arg(&mut self, index: i32) -> Result<LuaValue, LuaError>;
    fn number_arg(&mut self, index: i32) -> Result<f64, LuaError>;
    /// Returns a numeric argument, truncated.
    fn integer_arg(&mut self, index: i32) -> Result<i64, LuaError>;
    fn integer_arg_or(&mut self, index: i32, default: i64) -> Result<i64, LuaError>;
    fn string_arg(&mut self, index: i32) -> Result<Text, LuaError>;
    fn table_arg(&mut self, index: i32) -> Result<Table, LuaError>;
    fn function_arg(&mut self, index: i32) -> Result<LuaValue, LuaError>;

    /// Converts a number or a numeric string.
    fn as_number(&self, value: LuaValue) -> Result<Option<f64>, LuaError>;
    /// Converts a string or a number.
    fn as_text(&mut self, value: LuaValue) -> Result<Option<Text>, LuaError>;

    fn text(&mut self, bytes: &[u8]) -> Result<LuaValue, LuaError>;
    fn table(&mut self) -> Result<Table, LuaError>;
    fn function(&mut self, function: Function) -> LuaValue;
    /// Returns a function that can read `captured` with [`upvalue`](Self::upvalue).
    fn closure(&mut self, function: Function, captured: &[LuaValue]) -> Result<LuaValue, LuaError>;
    fn upvalue(&mut self, index: usize) -> LuaValue;
    fn set_upvalue(&mut self, index: usize, value: LuaValue);

    /// Calls a function and returns its first result.
    fn invoke(&mut self, function: LuaValue, args: &[LuaValue]) -> Result<LuaValue, LuaError>;
    /// Returns whether `count` more results can be pushed.
    fn has_room(&mut self, count: usize) -> bool;

    fn give(&mut self, value: LuaValue) -> Returns;
    fn give_all(&mut self, values: &[LuaValue]) -> Returns;
    fn give_number(&mut self, number: f64) -> Returns;
    fn give_text(&mut self, bytes: &[u8]) -> Returns;

    /// Returns an error that starts with the caller's position.
    fn fail(&self, message: impl Into<Vec<u8>>) -> LuaError;
    fn bad_arg(&mut self, index: i32, problem: &str) -> LuaError;
    fn wrong_type(&mut self, index: i32, expected: &str) -> LuaError;
}

impl Api for Lua {
    fn arg_count(&mut self) -> i32 {
        self.get_top()
    }

    fn at(&mut self, index: i32) -> LuaValue {
        lua_vm::api::positive_index_value(self, index)
    }

    fn any_arg(&mut self, index: i32) -> Result<LuaValue, LuaError> {
        self.check_arg_any(index).map(|()| self.at(index))
    }

    fn number_arg(&mut self, index: i32) -> Result<f64, LuaError> {
        let value = self.at(index);
        self.as_number(value)?.ok_or_else(|| self.wrong_type(index, "number"))
    }

    fn integer_arg(&mut self, index: i32) -> Result<i64, LuaError> {
        self.number_arg(index).map(number::to_signed)
    }

    fn integer_arg_or(&mut self, index: i32, default: i64) -> Result<i64, LuaError> {
        match self.at(index) {
            LuaValue::Nil => Ok(default),
            _ => self.integer_arg(index),
        }
    }

    fn string_arg(&mut self, index: i32) -> Result<Text, LuaError> {
        let value = self.at(index);
        self.as_text(value)?.ok_or_else(|| self.wrong_type(index, "string"))
    }

    fn table_arg(&mut self, index: i32) -> Result<Table, LuaError> {
        match self.at(index) {
            LuaValue::Table(table) => Ok(table),
            _ => Err(self.wrong_type(index, "table")),
        }
    }

    fn function_arg(&mut self, index: i32) -> Result<LuaValue, LuaError> {
        match self.at(index) {
            function @ LuaValue::Function(_) => Ok(function),
            _ => Err(self.wrong_type(index, "function")),
        }
    }

    fn as_number(&self, value: LuaValue) -> Result<Option<f64>, LuaError> {
        match value {
            LuaValue::Str(text) => self.spend(text.len() / 4).map(|()| number::parse(text.as_bytes())),
            _ => Ok(number_of(value)),
        }
    }

    fn as_text(&mut self, value: LuaValue) -> Result<Option<Text>, LuaError> {
        let value = match number_of(value) {
            Some(number) => self.text(number::to_text(number).as_bytes())?,
            None => value,
        };
        Ok(value.as_string().copied())
    }

    fn text(&mut self, bytes: &[u8]) -> Result<LuaValue, LuaError> {
        self.allocate(STRING_BYTES + bytes.len() as u64)?;
        self.intern_str(bytes).map(LuaValue::Str)
    }

    fn table(&mut self) -> Result<Table, LuaError> {
        self.allocate(TABLE_BYTES).map(|()| self.new_table())
    }

    fn function(&mut self, function: Function) -> LuaValue {
        // The compiler may merge equal functions, so comparing their addresses would depend on the build.
        LuaValue::Function(LuaClosure::LightC(self.register_c_function(function, false)))
    }

    fn closure(&mut self, function: Function, captured: &[LuaValue]) -> Result<LuaValue, LuaError> {
        self.allocate(TABLE_BYTES)?;
        self.give_all(captured)?;
        self.push_c_closure(function, captured.len() as i32)?;
        Ok(self.pop())
    }

    fn upvalue(&mut self, index: usize) -> LuaValue {
        match self.get_at(self.current_call_info().func) {
            LuaValue::Function(LuaClosure::C(own)) => own.upvalues.borrow().get(index).copied().unwrap_or_default(),
            _ => LuaValue::Nil,
        }
    }

    fn set_upvalue(&mut self, index: usize, value: LuaValue) {
        if let LuaValue::Function(LuaClosure::C(own)) = self.get_at(self.current_call_info().func)
            && let Some(slot) = own.upvalues.borrow_mut().get_mut(index)
        {
            *slot = value;
        }
    }

    fn invoke(&mut self, function: LuaValue, args: &[LuaValue]) -> Result<LuaValue, LuaError> {
        self.push(function);
        self.give_all(args)?;
        lua_vm::api::call_k(self, args.len() as i32, 1, 0, None)?;
        Ok(self.pop())
    }

    fn has_room(&mut self, count: usize) -> bool {
        count.saturating_add(self.arg_count() as usize) <= MAX_VALUES
    }

    fn give(&mut self, value: LuaValue) -> Returns {
        self.push(value);
        Ok(1)
    }

    fn give_all(&mut self, values: &[LuaValue]) -> Returns {
        self.spend(values.len())?;
        if !lua_vm::api::check_stack(self, values.len() as i32) {
            return Err(self.fail("stack overflow"));
        }
        values.iter().for_each(|value| self.push(*value));
        Ok(values.len())
    }

    fn give_number(&mut self, number: f64) -> Returns {
        self.give(LuaValue::Float(number))
    }

    fn give_text(&mut self, bytes: &[u8]) -> Returns {
        self.text(bytes).and_then(|text| self.give(text))
    }

    fn fail(&self, message: impl Into<Vec<u8>>) -> LuaError {
        c_api_runtime(self, message.into())
    }

    fn bad_arg(&mut self, index: i32, problem: &str) -> LuaError {
        arg_error_impl(self, index, problem.as_bytes())
    }

    fn wrong_type(&mut self, index: i32, expected: &str) -> LuaError {
        let is_missing = index > self.arg_count();
        let found = if is_missing {
            "no value"
        } else {
            self.at(index).type_name()
        };
        self.bad_arg(index, &format!("{expected} expected, got {found}"))
    }
}

/// Returns the value of a number. The interpreter keeps lengths and table keys as integers.
pub(super) fn number_of(value: LuaValue) -> Option<f64> {
    match value {
        LuaValue::Float(number) => Some(number),
        LuaValue::Int(number) => Some(number as f64),
        _ => None,
    }
}

/// Returns the part of a string that C functions see.
pub(super) fn until_nul(bytes: &[u8]) -> &[u8] {
    bytes.split(|byte| *byte == 0).next().unwrap_or(bytes)
}
