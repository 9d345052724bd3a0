"""The answer of a credential provider."""

from __future__ import annotations

import math
import typing  # noqa: F401  # `dataclass` fails if another thread is still loading it.
from dataclasses import dataclass, field

from ._errors import ClientError


@dataclass(frozen=True, slots=True)
class Credentials:
    """What a credential provider returns, unless that is just a password. Its `repr` hides the password.

    >>> from quorate.client import Credentials
    >>> Credentials("secret", username="orders", lifetime=900)
    Credentials(username='orders', lifetime=900)
    """

    password: str = field(repr=False)
    """The password or token."""
    username: str | None = None
    """The ACL user. Without it, the user stays the same."""
    lifetime: float | None = None
    """For how many seconds from now they are valid. The provider is called again after four fifths of that."""

    def __post_init__(self) -> None:
        if not isinstance(self.password, str) or not isinstance(self.username, str | None):
            raise TypeError("password and username must be str")
        if any("\ud800" <= character <= "\udfff" for character in self.password + (self.username or "")):
            raise ClientError("password and username must be valid Unicode", "invalid_argument")
        if not isinstance(self.lifetime, int | float | None):
            raise TypeError(f"lifetime must be a number of seconds or None, not {type(self.lifetime).__name__}")
        if self.lifetime is not None and not 0 < self.lifetime < math.inf:
            raise ClientError(f"lifetime must be positive and finite, not {self.lifetime!r}", "invalid_argument")
