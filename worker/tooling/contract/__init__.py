"""The published contract: an AsyncAPI document, its HTML page, and the compatibility check."""
