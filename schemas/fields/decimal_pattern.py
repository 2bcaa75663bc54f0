"""Builds the regular expression that matches the decimal numbers of a range."""

import decimal
from math import ceil


def decimal_range_pattern(low: decimal.Decimal, high: decimal.Decimal, places: int) -> str:
    """Build a regular expression for the decimals from `low` to `high`, both included.

    It allows up to `places` decimal places, but no leading zeros and no plus sign. It uses no
    look-around, so that it works in every dialect of regular expressions.
    """
    zero = decimal.Decimal(0)
    negative = _non_negative_range_regexes(max(zero, -high), -low, places) if low <= 0 else []
    positive = _non_negative_range_regexes(max(zero, low), high, places) if high >= 0 else []
    if negative == positive:
        return f"^-?({'|'.join(positive)})$"
    alternatives = [f"-{pattern}" for pattern in negative] + positive
    return f"^({'|'.join(alternatives)})$"


def _non_negative_range_regexes(
    low: decimal.Decimal, high: decimal.Decimal, places: int
) -> list[str]:
    """Return regex alternatives that together match a range of non-negative decimals.

    There is one for each number of digits before the point. The lengths whose numbers are all in
    the range share one alternative.
    """
    scaled_low = ceil(low.scaleb(places))
    scaled_high = int(high.scaleb(places))
    fully_covered_lengths: list[int] = []
    patterns = []
    for length in range(len(str(int(low))), len(str(int(high))) + 1):
        digits = length + places
        smallest = 10 ** (digits - 1) if length > 1 else 0
        largest = 10**digits - 1
        if length > 1 and scaled_low <= smallest and largest <= scaled_high:
            fully_covered_lengths.append(length)
        else:
            first = str(max(scaled_low, smallest)).zfill(digits)
            last = str(min(scaled_high, largest)).zfill(digits)
            patterns.append(_build_regex_for_digit_range(first, last, length))
    if fully_covered_lengths:
        repeat = _regex_quantifier(fully_covered_lengths[0] - 1, fully_covered_lengths[-1] - 1)
        fraction = _build_regex_for_digit_range("0" * places, "9" * places, 0)
        patterns.append(f"[1-9][0-9]{repeat}{fraction}")
    return patterns


def _build_regex_for_digit_range(low: str, high: str, integer_digits: int) -> str:
    """Build a regex for the digit strings from `low` to `high`, with a decimal point inserted.

    Args:
        low: The digits of the smallest number.
        high: The digits of the largest number, as many as in `low`.
        integer_digits: How many of the digits come before the point. It is negative if the point
            lies further to the left, and has been matched already.
    """
    # Trailing zeros after the point are optional, and so is the point if only zeros follow it.
    if not low:
        return ""
    is_optional = integer_digits <= 0 and not low.strip("0")
    if is_optional and not high.strip("9"):
        if integer_digits < 0:
            return f"[0-9]{_regex_quantifier(0, len(low))}"
        digits = f"[0-9]{_regex_quantifier(1, len(low))}"
    else:
        parts = _split_range_regex_by_first_digit(low, high, integer_digits - 1)
        digits = parts[0] if len(parts) == 1 else f"({'|'.join(parts)})"
    if integer_digits == 0:
        digits = rf"\.{digits}"
    return f"({digits})?" if is_optional else digits


def _split_range_regex_by_first_digit(low: str, high: str, integer_digits: int) -> list[str]:
    """Split a range of digit strings into regex alternatives, by their first digit.

    First digits that allow the same range of remaining digits share one alternative.
    """
    first = int(low[0])
    last = int(high[0])
    tail_length = len(low) - 1
    digits_by_tail_range: dict[tuple[str, str], list[int]] = {}
    for digit in range(first, last + 1):
        tail_low = low[1:] if digit == first else "0" * tail_length
        tail_high = high[1:] if digit == last else "9" * tail_length
        digits_by_tail_range.setdefault((tail_low, tail_high), []).append(digit)

    alternatives = []
    for (tail_low, tail_high), digits in digits_by_tail_range.items():
        head = f"[{digits[0]}-{digits[-1]}]" if len(digits) > 1 else str(digits[0])
        alternatives.append(
            head + _build_regex_for_digit_range(tail_low, tail_high, integer_digits)
        )
    return alternatives


def _regex_quantifier(minimum: int, maximum: int) -> str:
    """Return the shortest regex quantifier for a number of repetitions, such as `{2,5}` or `?`."""
    if minimum == maximum:
        return "" if minimum == 1 else f"{{{minimum}}}"
    return "?" if (minimum, maximum) == (0, 1) else f"{{{minimum},{maximum}}}"
