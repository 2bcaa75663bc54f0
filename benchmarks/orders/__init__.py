"""The part `orders`: a whole order, beside job queues. Begin with `measure.py`."""
